# golangci-lint: everything is on, and each rule that is off says why. Rules of the house that it cannot express are
# tests in internal/archtest.
version: "2"

run:
  allow-serial-runners: true # one of another checkout is waited for

linters:
  default: all
  disable:
    # What archtest does better, since there each rule is proven able to fail.
    - depguard          # who may import whom depends on both ends
    # Taste that is not ours.
    - containedctx      # a session owns its context
    - contextcheck      # what tidies up after the end needs a context of its own
    - dupword           # finds words in test data
    - embeddedstructfieldcheck # a field stands where its story puts it
    - err113            # an error with a sentence of its own is no worse for having no name
    - errname           # a refusal may be called Refusal
    - exhaustruct       # zero values are meant
    - exhaustruct_v5    # the same
    - forcetypeassert   # errcheck looks at what matters
    - funcorder         # we order by story: constructor, main thing, details
    - funlen            # archtest tells sizes
    - gochecknoglobals  # constant tables and sentinel errors are variables in Go; archtest and review see the rest
    - goconst           # a word said three times is not yet a constant
    - godot             # headings in comments have no full stop
    - goprintffuncname  # refuse says more than refusef
    - gomodguard        # gomodguard_v2 took its place
    - gosmopolitan      # UTC is asked for in the tests of formats
    - inamedparam       # a one-method interface is clear without
    - interfacebloat    # archtest tells sizes
    - ireturn           # ports are interfaces by design
    - lll               # gofumpt and review; prose in comments goes to 120
    - maintidx          # a number nobody can act on
    - mnd               # a number with its unit beside its only use needs no name
    - musttag           # golden stores of each schema catch what a renamed field would break
    - nlreturn          # blank lines are punctuation, not a rule
    - nilnil            # "none, and no error" is an answer
    - noinlineerr       # if err := …; err != nil is the idiom
    - nonamedreturns    # two results of one type want names
    - paralleltest      # bubbles and real processes want the machine for themselves
    - perfsprint        # fmt is plain, and nothing of it is hot
    - prealloc          # not where it is not hot
    - recvcheck         # a Config has value methods and one that fills it in
    - tagliatelle       # JSON follows Kubernetes and Flink, which differ
    - testpackage       # white-box tests are a choice
    - thelper           # a func in a table of cases is the test and no helper
    - tparallel         # as paralleltest
    - varnamelen        # short names in short scopes
    - wrapcheck         # an error is wrapped where there is context to add
    - wsl               # as nlreturn
    - wsl_v5            # as nlreturn
    # One number for a thing is enough.
    - cyclop            # gocognit counts it
    - gocyclo           # gocognit counts it
    - nestif            # gocognit counts it
  settings:
    gocognit:
      min-complexity: 30
    errcheck:
      exclude-functions:
        - fmt.Fprint(io.Writer)      # to a terminal or a response: nobody is left to tell
        - fmt.Fprintf(io.Writer)
        - fmt.Fprintln(io.Writer)
        - (io.Closer).Close          # of what was only read
        - (*os.File).Close
        - (net.Conn).Close
        - os.RemoveAll
    gocritic:
      disabled-checks:
        - exitAfterDefer # main ends with os.Exit, and what it defers dies with it
    exhaustive:
      default-signifies-exhaustive: true
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^context\.(Background|TODO)$
          msg: a test uses t.Context()
        - pattern: ^filepath\.Glob$
          msg: a directory's own name may be a pattern, so use fs.Glob with os.DirFS
        - pattern: ^(fmt\.Print(|f|ln)|print|println)$
          msg: only commands print; everything else has a logger or a writer
    gosec:
      excludes:
        - G104 # errcheck looks at unused errors
        - G115 # conversions of integers: each would need a comment, and the sizes are ours
        - G204 # running Flink, the package clients and git is what those packages are for
        - G301 # distributions, jars and savepoints are read by other users; what is secret is written 0600
        - G302 # the same
        - G306 # the same
        - G304 # file names come from the configuration
        - G703 # the same
        - G404 # randomness here is jitter; keys, tokens and ids use crypto/rand, which review sees to
        - G602 # takes a bounded index for an unbounded one
    govet:
      enable-all: true
      disable:
        - fieldalignment # fields stand in the order of their story
        - shadow         # err in an inner scope is the idiom
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      enable-all-rules: false
    sloglint:
      no-mixed-args: false # telemetry.Err stands beside pairs
      static-msg: true
      context: ""
    staticcheck:
      checks: [all, -ST1000, -ST1022, -QF1001, -QF1008] # package docs are archtest's; errors in a block share a sentence; quick fixes are taste
  exclusions:
    generated: strict
    presets:
      - std-error-handling
    paths:
      - proto/gen
    rules:
      - linters: [revive]
        text: time-naming # Min is the least, not minutes
      - linters: [revive]
        text: stutters    # flink.FlinkStatus is Flink's own, flink.Status is ours
      - linters: [revive]
        text: should be of the form # errors in a block share a sentence
      - linters: [forbidigo]
        text: a test uses t.Context
        path-except: _test\.go$
      - linters: [forbidigo]
        text: directory's own name
        path: _test\.go$
      - linters: [forbidigo]
        text: only commands print # a test may be a child process that talks to its parent
        path: _test\.go$
      - path: _test\.go$
        linters:
          - dupl          # tables look alike
          - errcheck      # the test fails by what it sees
          - errchkjson
          - gocognit      # a story has its length
          - gosec         # no attacker in a test
          - misspell      # near-misses are what some tests are about
          - noctx
          - unparam
          - unqueryvet    # the SQL is a user's, for Flink
      - path: ^(cmd|e2e|internal/(tools|image|filecache|example))/
        linters:
          - forbidigo     # it prints
          - gosec

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
  uniq-by-line: false

formatters:
  enable:
    - gofumpt
    - goimports
  settings:
    goimports:
      local-prefixes:
        - github.com/waterwheel-io/waterwheel
  exclusions:
    paths:
      - proto/gen
