const RETRY_MS = 1000;
const TIMEOUT_MS = 15_000;

export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Keeps the token until the tab is closed. A cookie would also be sent to other ports. */
export function setToken(token) {
  sessionStorage.setItem('token', token.trim());
}

async function request(path, signal) {
  const token = sessionStorage.getItem('token');
  const headers = token ? {Authorization: 'Bearer ' + token} : {};
  const answer = await fetch('api/v1/' + path, {headers, signal}).catch(() => {
    throw new Error('The server does not answer');
  });
  if (!answer.ok) {
    const problem = await answer.json().catch(() => ({detail: 'server: status ' + answer.status}));
    throw Object.assign(new Error(problem.detail), {status: answer.status});
  }
  return answer;
}

/** Returns a document. Fails with an error that names the reason and has the `status`, if any. */
export async function get(path) {
  return (await request(path, AbortSignal.timeout(TIMEOUT_MS))).json();
}

/**
 * Calls `changed` after each event and when the connection ends, until the signal is aborted.
 * EventSource can't send the token.
 */
export async function follow(changed, signal) {
  while (!signal.aborted) {
    try {
      const answer = await request('events', signal);
      const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
      for (let part = await reader.read(); !part.done; part = await reader.read()) {
        if (!part.value.startsWith(': heartbeat')) {
          changed();
        }
      }
    } catch {
      // The next request for a document reports why the server does not answer.
    }
    changed();
    await pause(RETRY_MS);
  }
}
