// The shapes of the node's answers, as far as the console uses them. Only the type checker reads this file.

/** @typedef {{count: number, failed: number, buckets: {le: number, count: number}[]}} RequestCounts */

/** @typedef {{prefix: string, usedBytes: number, limitBytes: number, full: boolean}} Quota */

/**
 * @typedef {object} Task
 * @property {string} kind
 * @property {number | null} done
 * @property {number} bytesPerSecond
 * @property {number | null} secondsLeft
 * @property {number} idleSeconds
 * @property {boolean} stalled
 * @property {boolean} throttled
 * @property {{id: string, address: string}} [command]
 */

/**
 * @typedef {object} Member
 * @property {string} id
 * @property {string} address
 * @property {string} [zone]
 * @property {boolean} self
 * @property {string} state
 * @property {string | null} detail
 * @property {number} share
 * @property {string | null} version
 * @property {number | null} keys
 * @property {number | null} diskUsedBytes
 * @property {number | null} diskFreeBytes
 * @property {number | null} memoryUsedBytes
 * @property {number | null} memoryLimitBytes
 * @property {{engine: string, reserveBytes: number}} [storage]
 * @property {Quota[]} [quotas]
 * @property {number | null} epoch
 * @property {string} [accounts]
 * @property {number} [copied]
 * @property {Task[]} [tasks]
 * @property {{state: string, detail: string | null} | null} [voting]
 * @property {{state: string, detail: string | null} | null} [clock]
 * @property {string[] | null} [unreachable]
 * @property {Record<string, RequestCounts> | null} [requests]
 */

/**
 * @typedef {object} Status
 * @property {string} cluster
 * @property {number} epoch
 * @property {Member[]} nodes
 * @property {Member[]} joining
 * @property {{read: number, write: number}} withoutQuorum
 * @property {{n: number, w: number, r: number, zones: boolean}} layout
 * @property {{summary: string, copied: number | null, detail: string | null} | null} move
 * @property {Record<string, {nodes: number, zone: boolean | null}>} tolerates
 * @property {string[]} warnings
 */

/** @typedef {{token: number, node: string}} Token */
/** @typedef {{vnodes: number, tokens: Token[]}} Ring */

/** @typedef {{n: number, w: number, r: number, replicas: string[], tokens: (Token & {zone: string | null, role: string})[]}} Walk */
/** @typedef {{format: string, preview: string, truncated: boolean, bytes: number, contentType: string | null}} Preview */
/** @typedef {{kind: string, etag: string, timestamp: string, expires: string | null, value: Preview | null}} HeldSibling */
/** @typedef {{clock: Record<string, number>, promise: string | null, siblingCount: number, siblings: HeldSibling[]}} HeldRecord */
/** @typedef {{node: string, state: string, mend: string | null, detail: string | null, record: HeldRecord | null}} Replica */

/**
 * @typedef {object} Explanation
 * @property {string} key
 * @property {number} hash
 * @property {string} at
 * @property {string} summary
 * @property {string} agreement
 * @property {{outcome: string, mayBeStale: boolean}} read
 * @property {Walk} present
 * @property {Walk | null} next
 * @property {Replica[]} replicas
 * @property {HeldRecord | null} merged
 * @property {{keeper: string, replica: string}[]} hints
 * @property {{node: string}[]} hintsUnknown
 * @property {boolean} writable
 */

/** @typedef {{key: string, bytes: number, expires?: string, value?: unknown, siblings?: unknown[]}} ListEntry */
/** @typedef {{keys: ListEntry[], prefixes?: string[], next?: string}} ListPage */

export {};
