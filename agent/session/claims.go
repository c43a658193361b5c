package session

import (
	"context"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// claimLimit is short, since a job can be down meanwhile.
const claimLimit = 5 * time.Second

// Claim asks the hub for what the sources of a job use alone. It returns nil if no other job has any of it, or if the hub is
// too old to know. An error means that the hub has not answered.
func (c *Client) Claim(ctx context.Context, uid string, claims flink.Claims, occasion flink.ClaimOccasion) (rival *flink.ClaimRival, err error) {
	conn, err := c.dial()
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, claimLimit)
	defer cancel()
	request := agentv1.ClaimRequest_builder{JobUid: uid, Claims: wire.ClaimsToProto(&claims), Occasion: string(occasion)}.Build()
	for _, claim := range request.GetClaims().GetAll() {
		claim.SetOption("") // a job can choose this text, and the decision does not need it
	}
	answer, err := agentv1.NewClaimServiceClient(conn).Claim(ctx, request)
	if err != nil && status.Code(err) != codes.Unimplemented {
		return nil, errors.New(text(err))
	}
	if answer.GetRefused() {
		rival = &flink.ClaimRival{Claim: int(answer.GetClaim()), Job: answer.GetJob()}
	}

	return rival, nil
}
