package flink

import "errors"

// ErrOccupied says that the target directory of an export holds another snapshot. Trying again does not help.
var ErrOccupied = errors.New("the directory holds another snapshot")
