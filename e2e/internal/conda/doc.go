// Package conda installs the servers that tests take from conda-forge.
package conda
