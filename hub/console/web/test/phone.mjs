// What makes a page hard to use on a phone.

export const phone = { width: 390, height: 844 };

/** Runs in the page, and returns a sentence for each fault. */
export function layoutFaults() {
  const faults = [];
  for (const element of document.querySelectorAll("html, dialog, .scroll, .card, .tabs")) {
    if (element.scrollWidth > element.clientWidth + 1) faults.push(`${element.tagName}.${element.className} is wider than its place`);
  }
  const menu = document.querySelector(".shell > nav:not(.more-shown)");
  if (menu?.offsetHeight > 60) faults.push(`the menu is ${menu.offsetHeight} px high`);
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode;
    if (text.parentElement.closest("pre, code, samp, .log, .path, .changes")) continue;
    for (const word of text.data.matchAll(/(?<!\S)[A-Za-z]{2,20}(?=[.,:]?(\s|$))/g)) {
      const range = new Range();
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      const lines = new Set([...range.getClientRects()].map((box) => Math.round(box.top)));
      if (lines.size > 1) faults.push(`"${word[0]}" is broken in "${text.data}"`);
    }
  }
  return faults;
}
