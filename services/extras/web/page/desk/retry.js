// Load the desk's files again if the link has lost one. This script imports
// nothing, and runs before the other files can fail.
{
  const AGAIN_MS = 1000;
  const PROBE_MS = 5000;
  const RELOADS_MAX = 8; // then the text of #loading stays

  const isLoading = () => document.getElementById("loading") !== null;

  // A browser never asks twice for a module, so the whole page must load again.
  // Without the server, that would leave the browser's own error page.
  const reload = async () => {
    try {
      const count = Number(sessionStorage.getItem("reloads"));
      if (!isLoading() || count >= RELOADS_MAX) return;
      const {ok} = await fetch(".", {signal: AbortSignal.timeout(PROBE_MS)});
      if (!ok) throw new Error("a proxy cannot reach the server");
      sessionStorage.setItem("reloads", String(count + 1));
      if (isLoading()) location.reload();
    } catch {
      setTimeout(reload, AGAIN_MS);
    }
  };

  addEventListener(
    "error",
    ({target}) => {
      if (!(target instanceof HTMLLinkElement)) setTimeout(reload, AGAIN_MS);
      else if (target.rel === "stylesheet")
        setTimeout(() => target.replaceWith(target.cloneNode()), AGAIN_MS);
    },
    {capture: true},
  );
}
