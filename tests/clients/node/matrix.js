// etcd3, the Node.js client, in the client matrix. tests/partial_failures/README.md has the protocol.
'use strict';

const { createInterface } = require('node:readline');
const { Etcd3 } = require('etcd3');

const { NAME, ENDPOINTS, TTL, TIMEOUT } = process.env;

const client = new Etcd3({
  hosts: ENDPOINTS.split(','),
  defaultCallOptions: (call) => (call.isStream ? {} : { deadline: Date.now() + 1000 * TIMEOUT }),
});

async function call() {
  await client.put(`/puts/${NAME}`).value('value');
  await client.getAll().prefix('/page/').buffers();
}

async function main() {
  await client.lease(Number(TTL)).put(`/leases/${NAME}`).value('');
  await client.lock(`/locks/${NAME}`).ttl(Number(TTL)).acquire();
  const watcher = client.watch().key('/watched').watcher();
  watcher.on('put', (pair) => console.log(`event ${pair.value}`));
  watcher.on('error', (error) => console.log(`watch-ended ${error}`));
  for await (const _ of createInterface({ input: process.stdin })) {
    call().then(() => console.log('ok'), (error) => console.log(`failed ${error}`));
  }
}

// The library leaves rejections unhandled while it reconnects a watch.
process.on('unhandledRejection', (error) => console.error(`unhandled rejection: ${error}`));
main().catch((error) => {
  console.error(error);
  process.exit(1);
});
