package process

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/agent/launcher/sql"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/share"
)

// Mirror is a Maven repository with its login, if it needs one.
type Mirror struct{ URL, Username, Password string }

// installJar copies the program's jar to where its JobManager looks for it, once
// per run. It is a copy, not a link: somebody who builds anew writes over the
// original, and a JVM whose open jar changes crashes.
func (e *ensuring) installJar() error {
	target := e.dir.jar()
	if st, err := os.Stat(target); err == nil && st.Mode().IsRegular() {
		return nil
	}
	if share.Is(e.launch.Run.UID) { // the jars of its jobs come with them
		return installOwn(launcher.NoProgram, target)
	}
	for i, l := range e.launch.Spec.Jar.Libraries {
		if !flink.IsRemote(l.URI) {
			if err := e.copyJar(l.URI, e.library(i)); err != nil {
				return err
			}
		}
	}
	if err := e.installUserLib(); err != nil {
		return err
	}
	switch uri := e.launch.Spec.Jar.URI; {
	case e.launch.Spec.SQL != "":
		return installOwn(sql.Jar, target)
	case flink.IsRemote(uri), e.launch.Spec.Python != "":
		return installOwn(launcher.NoProgram, target)
	default:
		return e.copyJar(uri, target)
	}
}

// installOwn puts a jar of the agent in the place of a job's own.
func installOwn(jar []byte, target string) error {
	if err := os.MkdirAll(filepath.Dir(target), 0o750); err != nil {
		return err
	}
	return replaceFile(target, jar)
}

// library is where a library of the spec is copied to.
func (e *ensuring) library(i int) string {
	return filepath.Join(e.dir.upload(), "libraries", fmt.Sprintf("%d-%s", i, path.Base(e.launch.Spec.Jar.Libraries[i].URI)))
}

func (e *ensuring) jarsText() (string, error) {
	return e.launch.Spec.JarsText(func(i int) (string, error) { return e.library(i), nil })
}

// fetched has the jars that the JobManager gets itself or adds to the program, and from where, as variables of its environment.
func (e *ensuring) fetched() ([]string, error) {
	var env []string
	if e.launch.Spec.Downloads() || share.Is(e.launch.Run.UID) {
		m := e.cfg.Maven
		env = []string{
			connector.EnvCache + "=" + filepath.Join(e.cfg.Dir, "jars"), connector.EnvMirror + "=" + m.URL,
			connector.EnvUsername + "=" + m.Username, connector.EnvPassword + "=" + m.Password,
		}
	}
	text, err := e.jarsText()
	if err != nil || text == "" {
		return env, err
	}
	return append(env, flink.EnvJars+"="+text), nil
}

// copyJar copies a jar of this host.
func (e *ensuring) copyJar(uri, target string) error {
	source, err := e.resolveJar(uri)
	if err != nil {
		return err
	}
	if st, err := os.Stat(source); err != nil {
		return refuse(flink.RefusedJar, "jar %s cannot be read: %v", uri, err)
	} else if !st.Mode().IsRegular() {
		return refuse(flink.RefusedJar, "jar %s is not a file: %s", uri, source)
	}
	if err := copyFile(source, target); errors.Is(err, fs.ErrPermission) {
		return refuse(flink.RefusedJar, "jar %s cannot be read: %v", uri, err)
	} else if err != nil {
		return err
	}
	return nil
}

// installUserLib copies the other jars of usrlib, at any depth: as in Flink's application mode, they are on the class
// path of the program.
func (e *ensuring) installUserLib() error {
	if !isDir(e.cfg.UsrLib) {
		return nil
	}
	err := filepath.WalkDir(e.cfg.UsrLib, func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".jar" {
			return err
		}
		if st, err := os.Stat(file); err != nil || !st.Mode().IsRegular() {
			return nil //nolint:nilerr // a link to nothing
		}
		name, err := filepath.Rel(e.cfg.UsrLib, file)
		if err != nil {
			return err
		}
		return copyFile(file, filepath.Join(e.dir.usrlib(), name))
	})
	if err != nil {
		return fmt.Errorf("copy the jars of %s: %w", e.cfg.UsrLib, err)
	}
	return nil
}

// copyFile copies a file so that target is there whole or not at all.
func copyFile(source, target string) error {
	if err := os.MkdirAll(filepath.Dir(target), 0o750); err != nil {
		return err
	}
	in, err := os.Open(source)
	if err != nil {
		return err
	}
	defer in.Close()
	tmp := target + ".part"
	out, err := os.Create(tmp)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	if err = errors.Join(err, out.Close()); err != nil {
		return err
	}
	return os.Rename(tmp, target)
}

// resolveJar turns the URI of a spec into a path of this host. Flink's own jars are those of the distribution.
func (e *ensuring) resolveJar(uri string) (string, error) {
	u, err := url.Parse(uri)
	if err != nil || u.Host != "" || !filepath.IsAbs(u.Path) {
		return "", refuse(flink.RefusedJar, "jar %q: must be local://%s/NAME.jar or file:///PATH/NAME.jar", uri, flink.UserLib)
	}
	switch u.Scheme {
	case "file":
		return u.Path, nil
	case "local":
		switch directory, name, ok := flink.JarPath(uri); {
		case ok && directory == path.Base(flink.UserLib):
			return filepath.Join(e.cfg.UsrLib, name), nil
		case ok:
			return filepath.Join(e.home, directory, name), nil
		}
		return "", refuse(flink.RefusedJar, "jar %q: on a host it must be below local://%s/, or file:///PATH/NAME.jar", uri, flink.UserLib)
	}
	return "", refuse(flink.RefusedJar, "jar %q: on a host it must be local:// or file://", uri)
}
