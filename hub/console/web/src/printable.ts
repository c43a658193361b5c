import { options } from "preact";

/** Control and direction characters, except tabs and line ends. */
export const unprintable = /(?![\t\n]|\r\n)[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu;

/** Writes out what could hide or reorder text, such as \x1b and \u202e, as the logs do. */
export function printable(text: string): string {
  return text.replace(unprintable, (character) => {
    const code = character.charCodeAt(0);
    return code <= 0xff ? `\\x${code.toString(16).padStart(2, "0")}` : `\\u${code.toString(16).padStart(4, "0")}`;
  });
}

function printableChildren(children: unknown): unknown {
  if (typeof children === "string") return printable(children);
  return Array.isArray(children) ? children.map(printableChildren) : children;
}

/** Makes each text of each page printable as it is drawn, so no page can forget it. What is sent to the hub stays as it is. */
export function drawOnlyPrintableText() {
  const next = options.vnode;
  options.vnode = (vnode) => {
    const props = vnode.props as Record<string, unknown>;
    for (const name of ["children", "title", "aria-label"]) {
      if (props[name]) props[name] = printableChildren(props[name]);
    }
    next?.(vnode);
  };
}
