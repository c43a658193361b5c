package store

import "errors"

var (
	// ErrUnknown: the commit failed or was not waited for. The write may or may not have happened; never say "failed".
	ErrUnknown = errors.New("outcome unknown: the change may or may not have been saved")
	// ErrNoSpace: refused beforehand, since too little disk space is free. Reads go on.
	ErrNoSpace = errors.New("refused: too little free disk space for the hub's store")
	// ErrClosed: refused beforehand, since the store is shutting down.
	ErrClosed = errors.New("refused: the hub's store is shutting down")
	// ErrTooLarge: refused, since the orders of one write for one cluster would not fit one frame of the stream.
	ErrTooLarge = errors.New("refused: the orders of one write are too large for one cluster")
	// ErrLocked: another process has the directory.
	ErrLocked = errors.New("another hub uses this directory")
	// ErrEpochAhead: an epoch number more than a day ahead of the clock is not believed.
	ErrEpochAhead = errors.New("epoch number is too far ahead of this hub's clock")
	// ErrNoDatabase: the database did not answer. For a write it comes with ErrUnknown.
	ErrNoDatabase = errors.New("the hub cannot reach its database")
	// ErrOtherHub: the database was filled by a hub with other keys.
	ErrOtherHub = errors.New("belongs to a hub with other keys")
	// ErrNewerSchema: a newer version has led, and this one would drop what it does not know.
	ErrNewerSchema = errors.New("this replica is too old to lead")
	// ErrDamaged: Open found a file that is missing, empty, unreadable or does not fit the log of an older version.
	ErrDamaged = errors.New("cannot open the hub's store")
)
