// Downloads a file from the gateway, and reports the progress.

/** Resolves when all of the response has arrived. */
export async function download(
  url: string,
  onProgress: (fraction: number) => void,
): Promise<Response> {
  const response = await fetch(url);
  // A copy is read, because the browser caches compiled code only for the original.
  const reader = response.clone().body?.getReader();
  if (!response.ok || !reader) throw new Error(`HTTP status ${String(response.status)}`);
  const total = Number(response.headers.get("Apex-Plain-Length") ?? Infinity);
  let len = 0;
  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    len += piece.value.length;
    onProgress(len / total);
  }
  return response;
}
