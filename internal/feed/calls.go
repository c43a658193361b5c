package feed

import "errors"

// MaxPage bounds one page of Flink's web UI, in bytes.
const MaxPage = 8 << 20

// Why a call for logs or a page cannot be sent.
var (
	ErrNotConnected = errors.New("the agent is not connected")
	ErrNoCalls      = errors.New("the agent is too old for calls")
)
