package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/seal"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// knownKeysFile lies beside the file of contexts.
const knownKeysFile = "known-keys.json"

// knownKeys are the ids of sealing keys, by the hub's address and the cluster's name.
type knownKeys map[string]map[string]string

func readKnownKeys(path string) (knownKeys, error) {
	var known knownKeys
	data, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(data, &known)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read the known keys in %s: %w. Repair or delete the file", path, reason(err))
	}
	if known == nil {
		known = knownKeys{}
	}
	return known, nil
}

// saveKeys adds keys to the file, at once or not at all. It reads the file again, since another command may have changed it.
func (h *hub) saveKeys(keys []clusterKey) error {
	if len(keys) == 0 || h.keysFile == "" {
		return nil
	}
	known, err := readKnownKeys(h.keysFile)
	if err != nil {
		return err
	}
	if known[h.server] == nil {
		known[h.server] = map[string]string{}
	}
	for _, key := range keys {
		known[h.server][key.cluster] = key.id
	}
	data, err := json.MarshalIndent(known, "", "  ")
	if err == nil {
		err = replaceFile(h.keysFile, append(data, '\n'))
	}
	if err != nil {
		return fmt.Errorf("cannot remember the keys in %s: %w", h.keysFile, reason(err))
	}
	return nil
}

func replaceFile(path string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name()) // it is gone after the rename
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), path)
}

// clusterKey is what the hub gives as the sealing key of a cluster.
type clusterKey struct {
	cluster string
	public  []byte
	id      string // computed here, since the hub could send a known id with another key
	known   string // the id that is remembered for the cluster; empty: none is
}

// sealingKeys are the keys of the tenant's clusters. It warns of clusters that have none.
func (h *hub) sealingKeys(cmd *cobra.Command, known knownKeys) (keys []clusterKey, _ error) {
	resp, err := h.secrets.GetSealingKeys(cmd.Context(), adminv1.GetSealingKeysRequest_builder{Tenant: h.tenant}.Build())
	if err != nil {
		return nil, h.tooOld(err, "secrets")
	}
	for _, item := range resp.GetItems() {
		if cluster, public := item.GetCluster(), item.GetPublicKey(); len(public) > 0 {
			keys = append(keys, clusterKey{cluster: cluster, public: public, id: seal.KeyID(public), known: known[h.server][cluster]})
		} else {
			cmd.PrintErrf("warning: cluster %s cannot open secrets: %s\n", oneLine(cluster), oneLine(item.GetWhyNone()))
		}
	}
	if len(keys) == 0 {
		return nil, exitf(ExitConflict, "tenant %s has no cluster that can open secrets: see waterwheel get clusters", h.tenant)
	}
	return keys, nil
}

// keyTrust decides for which keys a command seals.
type keyTrust struct {
	strict   bool
	accepted []string // ids

	learned []clusterKey // to remember once the value is sent
}

func (t *keyTrust) flags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&t.strict, "strict-keys", false, "fail before sealing if the key of a cluster is new or has changed")
	acceptFlag(cmd, &t.accepted)
}

func acceptFlag(cmd *cobra.Command, ids *[]string) {
	cmd.Flags().StringSliceVar(ids, "accept-key", nil, "accept and remember the key with this `ID`, which the cluster's owner has given you; repeatable")
}

const askTheOwner = "Ask the cluster's owner for the id that `waterwheel-agent doctor` prints, and accept it with `waterwheel secret keys --accept-key ID --tenant %s`"

// check returns the public keys to seal for, and says which are new or have changed.
func (t *keyTrust) check(cmd *cobra.Command, h *hub) (public [][]byte, _ error) {
	known, unread := readKnownKeys(h.keysFile)
	if unread != nil && t.strict {
		return nil, unread
	}
	keys, err := h.sealingKeys(cmd, known)
	if err != nil {
		return nil, err
	}
	// With --strict-keys a wrong id does no harm: the key that it was meant for is refused below.
	if id, found := unmatched(t.accepted, keys); found && !t.strict {
		return nil, exitf(ExitConflict, "nothing was sealed or sent: "+noSuchKey, id, h.tenant)
	}
	var doubts []string
	for _, key := range keys {
		public = append(public, key.public)
		doubt := fmt.Sprintf("cluster %s has a new key, %s", oneLine(key.cluster), key.id)
		if key.known != "" {
			doubt = fmt.Sprintf("the key of cluster %s has changed from %s to %s", oneLine(key.cluster), oneLine(key.known), key.id)
		}
		switch {
		case key.id == key.known:
		case slices.Contains(t.accepted, key.id):
			t.learned = append(t.learned, key)
		case t.strict:
			doubts = append(doubts, doubt)
		case key.known != "": // it is not remembered, so the warning stays until a person accepts the key
			cmd.PrintErrf("warning: %s. Its agent has lost the old key, or the hub gives a false one. "+askTheOwner+"\n", doubt, h.tenant)
		case h.keysFile != "":
			cmd.PrintErrf("note: %s. The cluster's owner can confirm it with `waterwheel-agent doctor`\n", doubt)
			t.learned = append(t.learned, key)
		}
	}
	if len(doubts) > 0 {
		return nil, exitf(ExitConflict, "nothing was sealed or sent: %s. "+askTheOwner, strings.Join(doubts, "; "), h.tenant)
	}
	if unread != nil {
		cmd.PrintErrf("warning: %v\n", unread)
		t.learned = nil
	}
	return public, nil
}

// remember only warns of a failure: the secret is set by now.
func (t *keyTrust) remember(cmd *cobra.Command, h *hub) {
	if err := h.saveKeys(t.learned); err != nil {
		cmd.PrintErrf("warning: %v\n", err)
	}
}

func (a *app) secretKeysCmd() *cobra.Command {
	var accepted []string
	cmd := &cobra.Command{
		Use: "keys", Short: "List the keys that the tenant's secrets are sealed for, or accept one", Args: args(0, 0),
		Long: `List the keys that the hub gives for the tenant's clusters, and compare them with those that this computer remembers.

Whoever has the private part of such a key can open the values that are sealed for it. The owner of a cluster reads the true id
with waterwheel-agent doctor. The remembered ids are in ` + knownKeysFile + `, beside the file of contexts.`,
		Example: "  waterwheel secret keys\n  waterwheel secret keys --accept-key 5f0c9a1e7b3d48c2a6e1f09b8d7c6a54",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			known, err := readKnownKeys(h.keysFile)
			if err != nil {
				return err
			}
			keys, err := h.sealingKeys(cmd, known)
			if err != nil {
				return err
			}
			if err := h.acceptKeys(keys, accepted); err != nil {
				return err
			}
			t := newTable("CLUSTER", "KEY", "STATE")
			for _, key := range keys {
				state := cell{text: "new", colour: yellow}
				switch {
				case key.id == key.known, slices.Contains(accepted, key.id):
					state = plain("known")
				case key.known != "":
					state.text = "changed from " + key.known
				}
				t.add(plain(key.cluster), plain(key.id), state)
			}
			return t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
	acceptFlag(cmd, &accepted)
	return cmd
}

// acceptKeys remembers the keys with some ids, or none if the hub does not give one of them.
func (h *hub) acceptKeys(keys []clusterKey, ids []string) error {
	if id, found := unmatched(ids, keys); found {
		return exitf(ExitConflict, "no key was accepted: "+noSuchKey, id, h.tenant)
	}
	return h.saveKeys(slices.DeleteFunc(slices.Clone(keys), func(key clusterKey) bool { return !slices.Contains(ids, key.id) }))
}

const noSuchKey = "--accept-key %q: the hub gives no such key for tenant %s. Compare the id with `waterwheel secret keys --tenant %[2]s`"

// unmatched is the first id that none of the keys has.
func unmatched(ids []string, keys []clusterKey) (id string, found bool) {
	for _, id := range ids {
		if !slices.ContainsFunc(keys, func(key clusterKey) bool { return key.id == id }) {
			return id, true
		}
	}
	return "", false
}
