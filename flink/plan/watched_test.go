package plan

import (
	"reflect"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

// withEachFieldSet is a value in which no field is zero, however many are added.
func withEachFieldSet[T any](t *testing.T) T {
	var fill func(reflect.Value)
	fill = func(v reflect.Value) {
		switch {
		case v.Type() == reflect.TypeFor[time.Time]():
			v.Set(reflect.ValueOf(time.Unix(1, 0)))
		case v.Kind() == reflect.Struct:
			for _, field := range v.Fields() {
				fill(field)
			}
		case v.Kind() == reflect.Array:
			fill(v.Index(0))
		case v.Kind() == reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			fill(v.Index(0))
		case v.Kind() == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
		case v.Kind() == reflect.String:
			v.SetString("a")
		case v.Kind() == reflect.Bool:
			v.SetBool(true)
		case v.CanInt(), v.CanUint(), v.CanFloat():
			v.Set(reflect.ValueOf(1).Convert(v.Type()))
		default:
			t.Fatalf("a %s cannot be filled", v.Type())
		}
	}
	var value T
	fill(reflect.ValueOf(&value).Elem())
	return value
}

func TestNoFieldIsLostBetweenAWatcherAndItsStoredForm(t *testing.T) {
	sources, storedSources := withEachFieldSet[watch.Sources](t), withEachFieldSet[SourcesRecord](t)
	replay, storedReplay := withEachFieldSet[watch.Replay](t), withEachFieldSet[ReplayRecord](t)
	failures, storedFailures := withEachFieldSet[watch.Instability](t), withEachFieldSet[Instability](t)
	for _, c := range []struct{ got, want any }{
		{*SourcesRecord{}.with(&sources).watched(), sources},
		{storedSources.with(storedSources.watched()), storedSources},
		{*ReplayRecord{}.with(&replay).watched(), replay},
		{storedReplay.with(storedReplay.watched()), storedReplay},
		{storeInstability(failures).watched(), failures},
		{storeInstability(storedFailures.watched()), storedFailures},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%T comes back as\n%+v\nwas\n%+v", c.want, c.got, c.want)
		}
	}
}
