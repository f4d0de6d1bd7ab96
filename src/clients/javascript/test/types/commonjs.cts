// A CommonJS application must find the declarations too. This file is compiled, and never run.

import session from 'express-session';
import { Kvorum, type Settings } from 'kvorum';
import { KvorumStore } from 'kvorum/express';
import { KvorumRateLimitStore } from 'kvorum/express-rate-limit';

export const connect = (settings: Settings): Kvorum => new Kvorum('localhost:8080', settings);

export const sessions = (kv: Kvorum) => session({ store: new KvorumStore(kv, { ttl: 1000 }), secret: 'secret' });

export const hits = async (kv: Kvorum): Promise<number> => (await new KvorumRateLimitStore(kv).increment('ada')).totalHits;
