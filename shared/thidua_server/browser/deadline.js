/** Requests with a deadline. Without one, a connection that falls silent keeps a page waiting for many minutes. */

const USUAL_SECONDS = 30;

/**
 * Like `fetch`, but it rejects once the server has been silent for `seconds`, before the response or within its body.
 *
 * A large download over a slow line therefore goes on for as long as bytes arrive.
 */
export async function fetchInTime(address, options = {}, seconds = USUAL_SECONDS) {
  // iOS 15 lacks AbortSignal.timeout.
  const request = new AbortController();
  const abort = () => request.abort();
  let timer = setTimeout(abort, seconds * 1000);
  options.signal?.addEventListener("abort", abort);
  try {
    // eslint-disable-next-line no-restricted-globals
    const response = await fetch(address, { cache: "no-store", ...options, signal: request.signal });
    // Reading a copy brings the whole body in, and leaves the response to the caller.
    const reader = response.clone().body?.getReader();
    while (reader && !(await reader.read()).done) {
      clearTimeout(timer);
      timer = setTimeout(abort, seconds * 1000);
    }
    return response;
  } finally {
    clearTimeout(timer);
    options.signal?.removeEventListener("abort", abort);
  }
}
