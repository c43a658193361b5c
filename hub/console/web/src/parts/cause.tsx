import type { ComponentChildren } from "preact";
import type { Cause } from "../gen/waterwheel/flink/v1/job_pb";

/** Text of a job, of Flink or of Kubernetes. It stands apart from the product's sentences, and nothing in it is marked up. */
export function Quote({ from, children }: { from?: string; children: ComponentChildren }) {
  return (
    <figure class="quote">
      {from && <figcaption>{from}</figcaption>}
      <pre tabIndex={0}>{children}</pre>
    </figure>
  );
}

/** java.lang.IllegalStateException → IllegalStateException */
const simpleName = (exception: string) => exception.slice(exception.lastIndexOf(".") + 1);

/** Why a job fails. With `brief` it is one line, for lists. With a `kind` from the summary it tells of no failure. */
export function CauseBlock({ of, brief, kind }: { of?: Cause; brief?: boolean; kind?: string }) {
  if (!of) return null;
  const withheld = of.withheld && <p class="sub">The cluster's owner keeps the text of this error in the cluster.</p>;
  if (!of.exception && !of.text) return brief ? null : withheld || null;
  const said = (
    <>
      <strong>{brief ? simpleName(of.exception) : of.exception}</strong>
      {of.exception && of.text && ": "}
      {of.text}
    </>
  );
  if (brief) {
    return (
      <samp class="quote brief" title={of.text}>
        {said}
      </samp>
    );
  }
  const title = kind ? "Details" : "Cause";
  return (
    <div>
      <Quote from={of.task ? `${title}, in ${of.task}` : title}>{said}</Quote>
      {withheld}
    </div>
  );
}
