const RETRY_MS = 1000;
const TIMEOUT_MS = 15_000;

/** Meshes that one server mounts under different paths have different tokens. */
const TOKEN_KEY = 'token ' + new URL('.', location).pathname;

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Keeps the token until the tab is closed. A cookie would also be sent to other ports. */
export function setToken(token) {
  sessionStorage.setItem(TOKEN_KEY, token.trim());
}

async function request(path, signal) {
  const token = sessionStorage.getItem(TOKEN_KEY);
  const headers = token ? {Authorization: 'Bearer ' + token} : {};
  const response = await fetch('api/v1/' + path, {headers, signal}).catch(() => {
    throw new Error('The server is not responding');
  });
  if (!response.ok) {
    const problem = await response
      .json()
      .catch(() => ({detail: `A proxy or the server replied ${response.status} ${response.statusText}`.trim()}));
    throw Object.assign(new Error(problem.detail), {status: response.status});
  }
  return response;
}

/** Returns a document. Fails with an error that names the reason and has the `status`, if any. */
export async function get(path) {
  return (await request(path, AbortSignal.timeout(TIMEOUT_MS))).json();
}

/**
 * Calls `changed` after each event and when the connection closes, until the signal is aborted.
 * Checkpoints may be frequent, and can wait for the next refresh. EventSource can't send the token.
 */
export async function follow(changed, signal) {
  while (!signal.aborted) {
    try {
      const response = await request('events', signal);
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        if (/"event":"(?!checkpointed")/.test(part.value)) {
          changed();
        }
      }
    } catch {
      // The next request for a document reports why the server is not responding.
    }
    changed();
    await pause(RETRY_MS);
  }
}
