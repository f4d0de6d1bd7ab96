// Hooks that keep what is shown current. They rest while the tab is hidden, because a browser has only six connections to a node for
// all its tabs, and they begin again when the token changes.
import { Problem } from '../node/request.js';
import { onSession, session } from '../node/session.js';
import { watch } from '../node/watch.js';
import { useEffect, useMemo, useRef, useState } from './preact.js';
import { useMayWatch } from './windows.js';

/** However often a watch reports changes, the node is asked again only after this pause. */
const LEAST_PAUSE_MS = 200;
const RETRY_MS = 2000;
/** @type {unknown[]} */
const DENIALS = ['unauthenticated', 'forbidden', 'too_many_failed_logins'];

export function useSession() {
  const [current, setCurrent] = useState(session);
  useEffect(() => {
    setCurrent(session());
    return onSession(setCurrent);
  }, []);
  return current;
}

/**
 * Runs `work` while the tab is visible, and anew when the token or one of the dependencies changes.
 * @param {(signal: AbortSignal) => void} work
 * @param {unknown[]} dependencies
 */
function useWhileVisible(work, dependencies) {
  const { signIns } = useSession();
  useEffect(() => {
    let abort = new AbortController();
    const restart = () => {
      abort.abort();
      abort = new AbortController();
      if (!document.hidden) work(abort.signal);
    };
    restart();
    document.addEventListener('visibilitychange', restart);
    return () => {
      abort.abort();
      document.removeEventListener('visibilitychange', restart);
    };
  }, [signIns, ...dependencies]);
}

/**
 * @param {number} millis
 * @returns {Promise<void>}
 */
function pause(millis) {
  return new Promise((resolve) => setTimeout(resolve, millis));
}

/**
 * Loads something again and again, one request at a time. The last answer stays when a request fails, unless the token may no longer
 * see it, or is gone. A refusal that would only be repeated ends the polling, so that the console does not fill the audit trail.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {number | null} everyMs null loads again only at `refresh`
 * @param {unknown[]} dependencies of `load`
 */
export function usePolled(load, everyMs, dependencies) {
  const { token } = useSession();
  const [state, setState] = useState({ token, data: /** @type {T | null} */ (null), problem: /** @type {Problem | null} */ (null) });
  const control = useMemo(() => ({ everyMs, wake: () => {} }), []);
  control.everyMs = everyMs;

  /** @param {AbortSignal} signal */
  async function poll(signal) {
    while (!signal.aborted) {
      const woken = new Promise((resolve) => { control.wake = () => resolve(null); });
      let waitMs = control.everyMs;
      try {
        const data = await load(signal);
        if (!signal.aborted) setState({ token, data, problem: null });
      } catch (problem) {
        if (signal.aborted) return;
        if (!(problem instanceof Problem)) throw problem;
        setState((last) => ({ ...last, data: DENIALS.includes(problem.code) ? null : last.data, problem }));
        waitMs = problem.retryable ? RETRY_MS : null;
      }
      await Promise.all([pause(LEAST_PAUSE_MS), waitMs === null ? woken : Promise.race([woken, pause(waitMs)])]);
    }
  }

  useWhileVisible(poll, dependencies);
  useEffect(() => { if (state.data !== null) control.wake(); }, [everyMs]);
  return { data: state.token === token ? state.data : null, problem: state.problem, refresh: () => control.wake() };
}

/**
 * Follows a key or a prefix, and says whether changes are being heard. While they are not, the caller has to poll.
 * @param {import('../node/request.js').Target | null} target
 * @param {(key: string) => void} changed
 */
export function useWatch(target, changed) {
  const [live, setLive] = useState(false);
  const mayWatch = useMayWatch();
  const listener = useRef(changed);
  listener.current = changed;

  /** @param {AbortSignal} signal */
  async function follow(signal) {
    setLive(false);
    while (mayWatch && target && !signal.aborted) {
      const mayRetry = await watch(target, signal, (key) => listener.current(key), setLive);
      if (signal.aborted) return;
      setLive(false);
      if (!mayRetry) return;
      await pause(RETRY_MS);
    }
  }

  useWhileVisible(follow, [mayWatch, JSON.stringify(target)]);
  return live;
}
