// Package mysql gives a test its own MySQL 8.0 on loopback, with the binary log as MySQL has it by default.
package mysql
