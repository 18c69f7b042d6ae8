// Handles keys and values as JSON text. Parsing them would round a long, drop the sign of -0.0, and reorder a map's members.

const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]|[^\s{}[\],:"]+/g;

const opens = token => token === '{' || token === '[';
const closes = token => token === '}' || token === ']';

/** Parses a response, except that each member of an object at the given depth becomes its own source text. The root has depth 1. */
export function parseDownTo(depth, text) {
  let quoted = '';
  let copied = 0;
  let start = null;
  let level = 0;
  for (const {0: token, index} of text.matchAll(TOKENS)) {
    if (level === depth && token === ':') {
      start = index + 1;
    } else if (level === depth && start !== null && (token === ',' || token === '}')) {
      quoted += text.slice(copied, start) + JSON.stringify(text.slice(start, index).trim());
      copied = index;
      start = null;
    }
    level += opens(token) - closes(token);
  }
  return JSON.parse(quoted + text.slice(copied));
}

/** Returns valid JSON with one member or element on each line. Only white space changes. */
export function indent(text) {
  let level = 0;
  const newLine = () => `\n${'  '.repeat(level)}`;
  return text.match(TOKENS).map((token, i, all) => {
    level += opens(token) - closes(token);
    if (opens(token)) {
      return closes(all[i + 1]) ? token : token + newLine();
    }
    if (closes(token)) {
      return opens(all[i - 1]) ? token : newLine() + token;
    }
    return token === ',' ? token + newLine() : token === ':' ? ': ' : token;
  }).join('');
}

/** Returns typed text without its white space. Throws unless it is exactly one JSON value. */
export function compact(what, text) {
  try {
    JSON.parse(text);
  } catch (failure) {
    throw new Error(`The ${what} is not JSON. ${failure.message}.`);
  }
  return text.match(TOKENS).join('');
}
