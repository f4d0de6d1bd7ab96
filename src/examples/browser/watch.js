// Keeps a copy of the keys under app/ in a web page. src/docs/develop/watch.md explains the events.
//
// EventSource gives up for good at a proxy's 502, and never notices a frozen node, so this script reopens it. EventSource also hides
// the status, so a watch that a node refuses is retried too. The browser's network panel shows the reason.
const settings = new Map();
let named = null;  // the keys since a resync
let since = '';

function follow() {
  const events = new EventSource(`http://localhost:8080/kv?prefix=app/&watch=true&state=true&values=true${since}`);
  let timer;
  const reopenIn = ms => {
    clearTimeout(timer);
    timer = setTimeout(() => { events.close(); follow(); }, ms);
  };
  const on = (name, handle) => events.addEventListener(name, event => {
    reopenIn(15_000);
    handle(JSON.parse(event.data));
    if (event.lastEventId) since = `&since=${event.lastEventId}`;
  });

  on('put', ({key, value}) => { settings.set(key, value); named?.add(key); });
  on('delete', ({key}) => settings.delete(key));
  on('expire', ({key}) => settings.delete(key));
  on('resync', () => { named = new Set(); });
  on('synced', () => {
    for (const key of settings.keys()) if (named && !named.has(key)) settings.delete(key);
    named = null;
    console.log(settings);
  });
  on('stale', ({detail}) => console.warn(detail));
  // Only the node's "error" event has data. A failed connection has none.
  events.onerror = ({data}) => {
    events.close();
    clearTimeout(timer);
    if (data) return console.error(JSON.parse(data).detail);
    console.warn('The watch is not connected. Trying again');
    reopenIn(1000);
  };
  reopenIn(15_000);
}
follow();
