// A real nginx in front of one node.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { TARGET, eventually, freePort } from './nodes.mjs';

const OWN_FILES = `access_log off; ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${kind};`).join(' ')}`;

/** Runs `use` with the address of an nginx that has only these directives besides its `proxy_pass`. */
export function behindNginx(nodePort, directives, use) {
  return withNginx(use, (port) => `
    events {}
    http {
      upstream kvorum_nodes { server 127.0.0.1:${nodePort}; }
      server { listen 127.0.0.1:${port}; location / { proxy_pass http://kvorum_nodes; ${directives} } }
    }`);
}

/** Runs `use` with the address of an nginx that has deploy/nginx.conf. */
export function behindDeployedNginx(nodePort, use) {
  return withNginx(use, (port) => readFileSync(`${TARGET}../deploy/nginx.conf`, 'utf8')
    .replace(/.*server 127\.0\.0\.1:808[12] .*/g, '').replace(':8080 ', `:${nodePort} `).replace(':8000;', `:${port};`));
}

async function withNginx(use, configuration) {
  const directory = `${TARGET}console/nginx`;
  const port = await freePort();
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${directory}/nginx.conf`,
    `daemon off; master_process off; pid nginx.pid; error_log error.log;\n${configuration(port).replace('http {', `http { ${OWN_FILES}`)}`);
  const nginx = spawn('nginx', ['-p', directory, '-c', 'nginx.conf'], { stdio: 'inherit', env: { PATH: `${process.env.PATH}:/usr/sbin` } });
  const ended = once(nginx, 'exit');
  const url = `http://127.0.0.1:${port}`;
  try {
    await eventually(() => fetch(`${url}/health/live`));
    await use(url);
  } finally {
    nginx.kill('SIGKILL');
    await ended;
  }
}
