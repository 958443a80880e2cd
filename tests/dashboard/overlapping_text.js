// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// An expression whose value lists the texts of a page that are printed over each other.
// It does not see the values of input fields, or text that a style sheet adds.
(() => {
  // The box of a line is higher than its letters, so the boxes of close lines may overlap a little.
  const emptyShareOfLine = 0.15;

  const intersection = (a, b) => ({
    left: Math.max(a.left, b.left),
    right: Math.min(a.right, b.right),
    top: Math.max(a.top, b.top),
    bottom: Math.min(a.bottom, b.bottom),
  });
  const hasArea = (box) => box.right - box.left > 1 && box.bottom - box.top > 1;

  function linesOf(node) {
    const range = document.createRange();
    range.selectNodeContents(node);
    return [...range.getClientRects()].map(({ left, right, top, bottom, height }) => {
      const margin = height * emptyShareOfLine;
      return { node, left, right, top: top + margin, bottom: bottom - margin };
    });
  }

  /** What can be seen of a line beside another. Lines that scroll together are compared whole. */
  function clipped(line, other) {
    let box = line;
    for (
      let outer = line.node.parentElement;
      !outer.contains(other.node);
      outer = outer.parentElement
    ) {
      if (getComputedStyle(outer).overflow !== 'visible')
        box = intersection(box, outer.getBoundingClientRect());
    }
    return box;
  }

  // The header and an open dialog cover the page on purpose.
  scrollTo(0, 0);
  const root = document.querySelector('dialog[open]') ?? document.body;
  const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const lines = [];
  while (texts.nextNode()) {
    const node = texts.currentNode;
    if (node.data.trim() && node.parentElement.checkVisibility({ visibilityProperty: true }))
      lines.push(...linesOf(node));
  }

  const found = [];
  lines.sort((a, b) => a.top - b.top);
  lines.forEach((a, at) => {
    for (let next = at + 1; lines[next]?.top < a.bottom; next++) {
      const b = lines[next];
      // A text that ends in an ellipsis has two boxes for the same line.
      if (a.node === b.node && a.top === b.top) continue;
      if (hasArea(intersection(a, b)) && hasArea(intersection(clipped(a, b), clipped(b, a))))
        found.push(`"${a.node.data.trim()}" and "${b.node.data.trim()}"`);
    }
  });
  return found;
})();
