// Shows how two texts differ, line by line.
import {element, plural} from './dom.js';

// With more pairs of lines than this, everything between the first and the last difference counts as replaced.
const PAIRS_MAX = 1_000_000;
const CONTEXT_LINES = 8;
const MARKS = {span: '  ', del: '- ', ins: '+ '};

/** Aligns the lines along their longest common subsequence. */
function* align(old, next) {
  let i = 0;
  let j = 0;
  if (old.length * next.length <= PAIRS_MAX) {
    const width = next.length + 1;
    const common = new Uint16Array((old.length + 1) * width);
    for (let a = old.length - 1; a >= 0; a--) {
      for (let b = next.length - 1; b >= 0; b--) {
        const at = a * width + b;
        common[at] = old[a] === next[b] ? common[at + width + 1] + 1 : Math.max(common[at + width], common[at + 1]);
      }
    }
    while (i < old.length && j < next.length) {
      if (old[i] === next[j]) {
        yield ['span', old[i++]];
        j++;
      } else {
        yield common[(i + 1) * width + j] >= common[i * width + j + 1] ? ['del', old[i++]] : ['ins', next[j++]];
      }
    }
  }
  yield* old.slice(i).map(line => ['del', line]);
  yield* next.slice(j).map(line => ['ins', line]);
}

/** Returns each line of both texts, with the tag that shows it. */
function compare(old, next) {
  const shorter = Math.min(old.length, next.length);
  let head = 0;
  while (head < shorter && old[head] === next[head]) {
    head++;
  }
  let tail = 0;
  while (head + tail < shorter && old.at(-1 - tail) === next.at(-1 - tail)) {
    tail++;
  }
  const kept = lines => lines.map(line => ['span', line]);
  return [
    ...kept(old.slice(0, head)),
    ...align(old.slice(head, old.length - tail), next.slice(head, next.length - tail)),
    ...kept(old.slice(old.length - tail)),
  ];
}

const shorten = lines => lines.length <= 3 * CONTEXT_LINES ? lines : [
  ...lines.slice(0, CONTEXT_LINES), `… ${plural(lines.length - 2 * CONTEXT_LINES, 'unchanged line')}`, ...lines.slice(-CONTEXT_LINES),
];

/** Returns an element that marks the removed and the added lines, scrolled to the first of them. Empty text has no lines. */
export function difference(before, after) {
  const runs = [];
  for (const [tag, line] of compare(...[before, after].map(text => text === '' ? [] : text.split('\n')))) {
    if (runs.at(-1)?.tag !== tag) {
      runs.push({tag, lines: []});
    }
    runs.at(-1).lines.push(line);
  }
  const shown = element('pre', 'difference', ...runs.map(({tag, lines}) =>
    element(tag, '', (tag === 'span' ? shorten(lines) : lines).map(line => MARKS[tag] + line).join('\n'))));
  // By then, the caller has put it on the page.
  queueMicrotask(() => shown.scrollTop = (shown.querySelector('del, ins')?.offsetTop ?? 0) - shown.clientHeight / 3);
  return shown;
}
