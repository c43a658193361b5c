package autoscale

import "math"

// shape is how many times the usual rate arrives at a second.
type shape func(second float64) float64

const (
	minute = 60.0
	hour   = 60 * minute
)

func constant(float64) float64 { return 1 }

// jumps has another height from each of the given hours on.
func jumps(at ...float64) shape {
	return func(t float64) float64 {
		height := 1.0
		for i := 0; i+1 < len(at); i += 2 {
			if t >= at[i]*hour {
				height = at[i+1]
			}
		}
		return height
	}
}

// ramp goes to a height between two hours.
func ramp(from, to, height float64) shape {
	return func(t float64) float64 {
		return 1 + (height-1)*min(max((t/hour-from)/(to-from), 0), 1)
	}
}

// daily goes from 1 to a height and back in so many hours.
func daily(hours, height float64) shape {
	return func(t float64) float64 { return 1 + (height-1)*(1-math.Cos(2*math.Pi*t/hour/hours))/2 }
}

// peaks are so high and last so many minutes, with so many minutes from one to the next.
func peaks(every, last, height float64) shape {
	return func(t float64) float64 {
		if math.Mod(t/minute, every) >= every-last {
			return height
		}
		return 1
	}
}

// saw rises to a height in so many minutes and falls back at once.
func saw(minutes, height float64) shape {
	return func(t float64) float64 { return 1 + (height-1)*math.Mod(t/minute, minutes)/minutes }
}

// times is both shapes together.
func (s shape) times(o shape) shape { return func(t float64) float64 { return s(t) * o(t) } }
