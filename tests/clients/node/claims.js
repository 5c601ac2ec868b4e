// The checks of tests/clients/run, with etcd3, the Node.js client.
'use strict';

const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { setTimeout: pause } = require('node:timers/promises');
const { promisify } = require('node:util');
const { Etcd3, EtcdLockFailedError, EtcdPermissionDeniedError } = require('etcd3');

const PATIENCE_MS = 30_000;
const env = process.env;
const prefix = env.PREFIX; // of all keys that the user may use

const client = new Etcd3({
  hosts: env.ENDPOINTS.replaceAll('127.0.0.1', 'localhost').split(','), // Node.js refuses an IP address as a TLS server name
  credentials: { rootCertificate: readFileSync(env.CA), privateKey: readFileSync(env.KEY), certChain: readFileSync(env.CERT) },
  auth: env.LOGIN ? { username: env.LOGIN, password: env.PASSWORD } : undefined, // none: the members know the user by the certificate
  defaultCallOptions: (call) => (call.isStream ? {} : { deadline: Date.now() + 5_000 }),
});

async function key() {
  await client.put(prefix + 'a').value('one');
  assert.deepEqual(await client.getAll().prefix(prefix).strings(), { [prefix + 'a']: 'one' });
  assert.equal((await client.delete().key(prefix + 'a')).deleted, '1');
  assert.equal(await client.get(prefix + 'a').string(), null);
}

async function transaction() {
  const create = () =>
    client.if(prefix + 'txn', 'Create', '==', 0).then(client.put(prefix + 'txn').value('first')).else(client.get(prefix + 'txn')).commit();
  assert.equal((await create()).succeeded, true);
  const second = await create();
  assert.equal(second.succeeded, false);
  assert.equal(second.responses[0].response_range.kvs[0].value.toString(), 'first');
}

async function watch() {
  const watcher = await client.watch().prefix(prefix + 'w').withPreviousKV().create();
  const seen = [];
  const both = new Promise((resolve) => {
    watcher.on('put', (pair) => seen.push(`put ${pair.value}`));
    watcher.on('delete', (pair, previous) => resolve(seen.push(`delete ${previous.value}`)));
  });
  await client.put(prefix + 'watched').value('seen');
  await client.delete().key(prefix + 'watched');
  await both;
  assert.deepEqual(seen, ['put seen', 'delete seen']);
  await watcher.cancel();
}

async function lease() {
  const seconds = 2;
  const lease = client.lease(seconds);
  lease.on('lost', (error) => { throw error; });
  await lease.put(prefix + 'leased').value('');
  const begin = Date.now();
  while (Date.now() - begin < (seconds + 1) * 1_000) await once(lease, 'keepaliveSucceeded');
  assert.equal(await client.get(prefix + 'leased').string(), '');
  await lease.revoke();
  assert.equal(await client.get(prefix + 'leased').string(), null);
}

async function lock() {
  const first = client.lock(prefix + 'lock');
  await first.acquire();
  await assert.rejects(client.lock(prefix + 'lock').acquire(), EtcdLockFailedError);
  await first.release();
  await client.lock(prefix + 'lock').do(() => undefined);
}

async function refusal() {
  const refused = (error) => error instanceof EtcdPermissionDeniedError && error.message.includes('etcdserver: permission denied');
  await assert.rejects(client.put('others').value('').exec(), refused);
  await assert.rejects(client.getAll().all().keys(), refused);
  await assert.rejects(client.getUsers(), refused);
}

let steady; // watches one key from the beginning on

// Injects a fault, writes, and waits until the watch has seen the write. As with any etcd client, a write in flight may
// fail; it is retried.
async function workAfter(event) {
  await promisify(execFile)(env.DISTURB, [event]);
  const seen = new Promise((resolve) => {
    steady.on('put', (pair) => { if (pair.value.toString() === event) resolve(); });
  });
  const write = () => client.put(prefix + 'steady').value(event).then(() => true, () => pause(100, false));
  while (!(await write()));
  await seen;
}

const claims = [
  ['a key is written, read and deleted', key],
  ['a transaction takes the branch that its comparison chooses', transaction],
  ['a watch reports a write and a delete in order', watch],
  ['a lease lives while it is kept alive, and its key ends with it', lease],
  ['a lock keeps a second holder out until it is released', lock],
  ["keys outside the user's role are refused: permission denied", refusal],
  ["after all members' certificates were renewed, the client connects again, and its watch goes on", () => workAfter('renew')],
  ['after the leader was killed, the client works on, and its watch too', () => workAfter('kill-leader')],
];

function fail(text, error) {
  console.log(`not ok: ${text}: ${error.stack}`);
  process.exit(1);
}

async function main() {
  steady = await client.watch().key(prefix + 'steady').create();
  for (const [text, holds] of claims) {
    const alarm = setTimeout(() => fail(text, new Error('no end in sight')), PATIENCE_MS);
    await holds().catch((error) => fail(text, error));
    clearTimeout(alarm);
    console.log(`ok: ${text}`);
  }
  process.exit(0);
}

main().catch((error) => fail('connecting', error));
