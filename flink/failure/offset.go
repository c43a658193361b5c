package failure

import (
	"fmt"
	"regexp"
)

var unreadField = regexp.MustCompile(`Fail to deserialize at field: (\w{1,80})\.`)

// AdviseOffset gives the columns that read a time with an offset, if the message of a format shows that it has failed at one.
func AdviseOffset(message string) string {
	field := unreadField.FindStringSubmatch(message)
	if field == nil || !regexp.MustCompile(`"`+field[1]+`"\s*:\s*"[\d-]{10}T[\d:]{8}[+-]\d\d:\d\d"`).MatchString(message) {
		return ""
	}
	return fmt.Sprintf("the format reads no offset: declare `%s` STRING, and add the column `%[1]s_ltz` AS "+
		"TO_TIMESTAMP_LTZ(UNIX_TIMESTAMP(`%[1]s`, 'yyyy-MM-dd''T''HH:mm:ssXXX'), 0). `waterwheel discover` writes all columns", field[1])
}
