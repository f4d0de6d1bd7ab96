// A CommonJS application must find the declarations too. This file is compiled, and never run.

import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import { Kvorum, type Settings } from 'kvorum';
import { KvorumStore } from 'kvorum/express';
import { KvorumRateLimitStore } from 'kvorum/express-rate-limit';

export const connect = (settings: Settings): Kvorum => new Kvorum('localhost:8080', settings);

export const sessions = (kv: Kvorum) => session({ store: new KvorumStore(kv, { ttl: 1000 }), secret: 'secret' });

export const limiter = (kv: Kvorum) => rateLimit({ store: new KvorumRateLimitStore(kv) });
