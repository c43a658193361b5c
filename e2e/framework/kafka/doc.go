// Package kafka gives a test a real broker, steady input, and a check of what a job has committed:
//
//	broker := kafka.Start(t, kafka.Options{Topics: []string{"in", "out"}})
//	in, out := broker.Produce(t, "in", 20), broker.Consume(t, "out")
//	job := broker.NewJob(t, env, "in", "out").Start(t)
//	out.WaitFor(t, in)
//	…
//	out.Check(t, in)
//
// A Ballast gives that job a large state, and checks every key of it.
//
// Everything ends with the test.
package kafka
