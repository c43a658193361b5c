// Command apicheck fails if the module's exported Go API breaks a program that compiled against the last release. Run it at the top
// of the repository:
//
//	go run ./internal/tools/apicheck              compares the API with the saved one
//	go run ./internal/tools/apicheck -save DIR    saves the API of the checkout in DIR as the released one
//
// The released API is a committed file, so the check needs no history of git.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"strings"
)

const releasedFile = "internal/tools/apicheck/released.gz"

func main() {
	from := flag.String("save", "", "save the API of the checkout in this `directory` as the released one")
	flag.Parse()
	var err error
	switch {
	case flag.NArg() > 0:
		err = fmt.Errorf("arguments %q: use none, or `-save DIR`", flag.Args())
	case *from != "":
		err = save(context.Background(), *from, releasedFile)
	default:
		err = check(context.Background(), ".", releasedFile)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
}

// save writes the API of the module in dir to a file.
func save(ctx context.Context, dir, file string) error {
	api, err := loadAPI(ctx, dir)
	if err != nil {
		return err
	}
	return writeAPI(file, api)
}

// check fails if the module in dir breaks the API in a file.
func check(ctx context.Context, dir, file string) error {
	released, err := readAPI(file)
	if err != nil {
		return err
	}
	current, err := loadAPI(ctx, dir)
	if err != nil {
		return err
	}
	if found := breaks(released, current); len(found) > 0 {
		return fmt.Errorf("these changes break programs that use the released Go API:\n  %s\n"+
			"Keep the released declaration, and add a new one beside it: see \"The released API\" in CONTRIBUTING.md", strings.Join(found, "\n  "))
	}
	return nil
}
