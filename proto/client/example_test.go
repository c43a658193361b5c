package client_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/waterwheel-io/waterwheel/proto/client"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// Print the jobs that need a person, as they come and go.
func Example() { //nolint:testableexamples // it needs a hub
	ca, err := os.ReadFile("ca.pem")
	if err != nil {
		log.Fatal(err)
	}
	hub, err := client.New(client.Config{Hub: "hub.example.org:7444", CA: ca, Token: os.Getenv("WATERWHEEL_TOKEN")})
	if err != nil {
		log.Fatal(err)
	}
	defer hub.Close()

	filter := adminv1.JobFilter_builder{AllTenants: true, NeedsPerson: true}.Build()
	for news, err := range hub.Watch(context.Background(), adminv1.WatchJobsRequest_builder{Filter: filter, Light: true}.Build()) {
		if err != nil {
			log.Print(err) // Watch tries again if that can help

			continue
		}
		for _, job := range news.GetJobs() {
			summary := job.GetStatus().GetSummary()
			fmt.Printf("%s %s: %q\n", summary.GetSeverity(), job.GetMetadata().GetName(), summary.GetMessage())
		}
		for _, job := range news.GetRemoved() {
			fmt.Println("resolved", job.GetName())
		}
	}
}
