package sqlcases

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Numbers and dates as countries write them are read where the file allows one meaning.

var (
	groupedByCommas = regexp.MustCompile(`^-?[1-9]\d{0,2}((,\d{3})+\.\d+|(,\d{3}){2,})$`)
	groupedByPoints = regexp.MustCompile(`^-?[1-9]\d{0,2}((\.\d{3})+,\d+|(\.\d{3}){2,})$`)
	commaOrThousand = regexp.MustCompile(`^-?[1-9]\d{0,2},\d{3}$`)
	yearFirst       = regexp.MustCompile(`^(\d{4})[/.](\d\d?)[/.](\d\d?)([ T].*)?$`)
	yearLast        = regexp.MustCompile(`^(\d\d?)([/.])(\d\d?)[/.](\d{4})([ T].*)?$`)
)

const months = 12

func (f *file) respellLocal(cells []cell) error {
	has := func(forms ...*regexp.Regexp) bool {
		return slices.ContainsFunc(cells, func(c cell) bool { return slices.ContainsFunc(forms, c.isNumberLike) })
	}
	commaIsDecimal, pointIsDecimal := has(decimalComma, groupedByPoints), has(decimalPoint, groupedByCommas)
	order := findDateOrder(cells)
	for _, c := range cells {
		text := strings.TrimSpace(*c.value)
		switch isInDoubt := c.isNumberLike(commaOrThousand); {
		case isInDoubt && commaIsDecimal == pointIsDecimal:
			return f.faultf(c.at, "%s: %q: the comma may separate thousands or decimals: write %s or %s",
				c.column.Name, text, strings.Replace(text, ",", "", 1), strings.Replace(text, ",", ".", 1)+"0")
		case isInDoubt && commaIsDecimal, c.isNumberLike(groupedByPoints):
			c.value = new(strings.NewReplacer(".", "", ",", ".").Replace(text))
		case isInDoubt, c.isNumberLike(groupedByCommas):
			c.value = new(strings.ReplaceAll(text, ",", ""))
		case c.isOfDate():
			date, err := f.respellDate(c, text, order)
			if err != nil {
				return err
			}
			c.value = &date
		}
	}
	return nil
}

func (c cell) isOfDate() bool {
	return strings.HasPrefix(c.column.Type, "DATE") || strings.HasPrefix(c.column.Type, "TIMESTAMP")
}

// respellDate takes points for the order day, month, year. With slashes, a day above 12 has to prove the order.
func (f *file) respellDate(c cell, text string, order dateOrder) (string, error) {
	if parts := yearFirst.FindStringSubmatch(text); parts != nil {
		return fmt.Sprintf("%s-%02s-%02s%s", parts[1], parts[2], parts[3], parts[4]), nil
	}
	parts := yearLast.FindStringSubmatch(text)
	if parts == nil {
		return *c.value, nil
	}
	day, month := parts[1], parts[3]
	if parts[2] == "/" {
		switch {
		case order.dayIsFirst == order.dayIsSecond && day != month:
			return "", f.faultf(c.at, "%s: %q: the day may come first or second: write %s-%02s-%02s or %[3]s-%02[5]s-%02[4]s", c.column.Name, text, parts[4], month, day)
		case order.dayIsSecond:
			day, month = month, day
		}
	}
	return fmt.Sprintf("%s-%02s-%02s%s", parts[4], month, day, parts[5]), nil
}

// dateOrder is what the dates with slashes in one file prove.
type dateOrder struct{ dayIsFirst, dayIsSecond bool }

func findDateOrder(cells []cell) (order dateOrder) {
	for _, c := range cells {
		if parts := yearLast.FindStringSubmatch(strings.TrimSpace(*c.value)); c.isOfDate() && parts != nil && parts[2] == "/" {
			first, _ := strconv.Atoi(parts[1])
			second, _ := strconv.Atoi(parts[3])
			order.dayIsFirst, order.dayIsSecond = order.dayIsFirst || first > months, order.dayIsSecond || second > months
		}
	}
	return order
}
