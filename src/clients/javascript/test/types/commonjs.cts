// A CommonJS application must find the declarations too. This file is compiled, and never run.

import { Kvorum, type Settings } from 'kvorum';

export const connect = (settings: Settings): Kvorum => new Kvorum('localhost:8080', settings);
