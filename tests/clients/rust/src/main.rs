//! The checks of tests/clients/run, with the etcd-client crate.

use std::env::var;
use std::fmt::Debug;
use std::future::Future;
use std::process::{exit, Command};
use std::time::{Duration, Instant};

use etcd_client::{
    Certificate, Client, Compare, CompareOp, ConnectOptions, Error, EventType, GetOptions, Identity, LockOptions,
    PutOptions, TlsOptions, Txn, TxnOp, TxnOpResponse, WatchOptions, WatchStream,
};
use tokio::time::{sleep, timeout};

const PATIENCE: Duration = Duration::from_secs(30);

type AnyError = Box<dyn std::error::Error + Send + Sync>;
type Holds = Result<(), AnyError>;

/// Fails the check unless both are equal.
fn expect<F: PartialEq<W> + Debug, W: Debug>(what: &str, found: F, wanted: W) -> Holds {
    if found == wanted {
        return Ok(());
    }
    Err(format!("{what} is {found:?}, not {wanted:?}").into())
}

/// A key that the user may use.
fn own(name: &str) -> String {
    var("PREFIX").unwrap() + name
}

async fn connect() -> Result<Client, AnyError> {
    let file = |name| std::fs::read(var(name)?).map_err(AnyError::from);
    let tls = TlsOptions::new()
        .ca_certificate(Certificate::from_pem(file("CA")?))
        .identity(Identity::from_pem(file("CERT")?, file("KEY")?));
    let mut options = ConnectOptions::new()
        .with_tls(tls)
        .with_connect_timeout(Duration::from_secs(5));
    if !var("LOGIN")?.is_empty() {
        // Otherwise the members know the user by the certificate.
        options = options.with_user(var("LOGIN")?, var("PASSWORD")?);
    }
    let endpoints = var("ENDPOINTS")?;
    Ok(Client::connect(endpoints.split(',').collect::<Vec<_>>(), Some(options)).await?)
}

async fn key(mut client: Client) -> Holds {
    client.put(own("a"), "one", None).await?;
    let found = client.get(own(""), Some(GetOptions::new().with_prefix())).await?;
    let pairs: Vec<_> = found
        .kvs()
        .iter()
        .map(|pair| (pair.key().to_vec(), pair.value().to_vec()))
        .collect();
    expect("the range", pairs, vec![(own("a").into_bytes(), b"one".to_vec())])?;
    expect(
        "the number of deleted keys",
        client.delete(own("a"), None).await?.deleted(),
        1,
    )?;
    expect(
        "the number of keys after the delete",
        client.get(own("a"), None).await?.count(),
        0,
    )?;
    Ok(())
}

async fn transaction(mut client: Client) -> Holds {
    let create = || {
        Txn::new()
            .when([Compare::create_revision(own("txn"), CompareOp::Equal, 0)])
            .and_then([TxnOp::put(own("txn"), "first", None)])
            .or_else([TxnOp::get(own("txn"), None)])
    };
    expect(
        "the first transaction's success",
        client.txn(create()).await?.succeeded(),
        true,
    )?;
    let second = client.txn(create()).await?;
    expect("the second transaction's success", second.succeeded(), false)?;
    match &second.op_responses()[..] {
        [TxnOpResponse::Get(read)] => expect("what it read", read.kvs()[0].value(), b"first")?,
        other => return Err(format!("it answered {other:?}").into()),
    }
    Ok(())
}

/// The type, value and previous value of the next event.
async fn next_event(stream: &mut WatchStream) -> Result<(EventType, Vec<u8>, Vec<u8>), AnyError> {
    loop {
        let answer = stream.message().await?.ok_or("the watch ended")?;
        if answer.canceled() {
            return Err(answer.cancel_reason().into());
        }
        if let Some(event) = answer.events().first() {
            let value = |pair: Option<&etcd_client::KeyValue>| pair.map_or(vec![], |pair| pair.value().to_vec());
            return Ok((event.event_type(), value(event.kv()), value(event.prev_kv())));
        }
    }
}

async fn watch(mut client: Client) -> Holds {
    let mut stream = client
        .watch(own("w"), Some(WatchOptions::new().with_prefix().with_prev_key()))
        .await?;
    let created = stream.message().await?.ok_or("the watch ended")?;
    expect("the first answer's field created", created.created(), true)?;
    client.put(own("watched"), "seen", None).await?;
    expect(
        "the first event",
        next_event(&mut stream).await?,
        (EventType::Put, b"seen".to_vec(), vec![]),
    )?;
    client.delete(own("watched"), None).await?;
    expect(
        "the second event",
        next_event(&mut stream).await?,
        (EventType::Delete, vec![], b"seen".to_vec()),
    )?;
    Ok(())
}

async fn lease(mut client: Client) -> Holds {
    const SECONDS: i64 = 2;
    let begin = Instant::now();
    let id = client.lease_grant(SECONDS, None).await?.id();
    client
        .put(own("leased"), "", Some(PutOptions::new().with_lease(id)))
        .await?;
    let (mut keeper, mut answers) = client.lease_keep_alive(id).await?;
    while begin.elapsed() < Duration::from_secs(SECONDS as u64 + 1) {
        keeper.keep_alive().await?;
        let answer = answers.message().await?.ok_or("the answers ended")?;
        expect("the lease's new term", answer.ttl(), SECONDS)?;
        sleep(Duration::from_millis(600)).await; // this client leaves it to its user to call again in time
    }
    expect(
        "the number of keys after the first term",
        client.get(own("leased"), None).await?.count(),
        1,
    )?;
    client.lease_revoke(id).await?;
    expect(
        "the number of keys after the lease",
        client.get(own("leased"), None).await?.count(),
        0,
    )?;
    Ok(())
}

async fn lock(mut client: Client) -> Holds {
    let first = client.lock(own("lock"), None).await?;
    let lease = client.lease_grant(30, None).await?.id();
    let mut other = client.clone();
    let second = tokio::spawn(async move {
        other
            .lock(own("lock"), Some(LockOptions::new().with_lease(lease)))
            .await
    });
    let queue = own("lock/");
    while client
        .get(queue.as_str(), Some(GetOptions::new().with_prefix()))
        .await?
        .count()
        < 2
    {}
    expect("the end of the second holder's wait", second.is_finished(), false)?;
    client.unlock(first.key()).await?;
    client.unlock(second.await??.key()).await?;
    Ok(())
}

async fn refusal(mut client: Client) -> Holds {
    let answers = [
        client.put("others", "", None).await.err(),
        client.get("", Some(GetOptions::new().with_all_keys())).await.err(),
        client.user_list().await.err(),
    ];
    for answer in answers {
        match answer {
            Some(Error::GRpcStatus(status)) => {
                expect("the error's text", status.message(), "etcdserver: permission denied")?;
                expect("the error's code", status.code() as i32, 7)?;
            }
            other => return Err(format!("the answer is {other:?}").into()),
        }
    }
    Ok(())
}

/// Injects a fault, writes, and reads the write from the history with a new watch, because this client's watches end
/// with their connection. As with any etcd client, calls in flight may fail; they are retried.
async fn work_after(mut client: Client, event: &str) -> Holds {
    let before = client.put(own("steady"), "undisturbed", None).await?;
    let begin = before.header().ok_or("an answer without a header")?.revision();
    let disturbed = Command::new(var("DISTURB")?).arg(event).output()?;
    expect(
        "what disturb says",
        (disturbed.status.success(), String::from_utf8(disturbed.stderr)?),
        (true, String::new()),
    )?;
    while let Err(error) = timeout(Duration::from_secs(5), client.put(own("steady"), event, None)).await? {
        eprintln!("  tries again after {error}");
        sleep(Duration::from_millis(100)).await;
    }
    let options = WatchOptions::new().with_start_revision(begin);
    let mut stream = loop {
        match client.watch(own("steady"), Some(options.clone())).await {
            Ok(stream) => break stream,
            Err(error) => eprintln!("  tries again after {error}"),
        }
        sleep(Duration::from_millis(100)).await;
    };
    let mut seen = vec![];
    while seen.last().map(Vec::as_slice) != Some(event.as_bytes()) {
        let answer = stream.message().await?.ok_or("the watch ended")?;
        seen.extend(
            answer
                .events()
                .iter()
                .filter_map(|event| event.kv())
                .map(|pair| pair.value().to_vec()),
        );
    }
    expect("what the watch saw first", &seen[0], b"undisturbed")?;
    Ok(())
}

async fn check(text: &str, claim: impl Future<Output = Holds>) {
    match timeout(PATIENCE, claim).await {
        Ok(Ok(())) => println!("ok: {text}"),
        Ok(Err(error)) => {
            println!("not ok: {text}: {error}");
            exit(1);
        }
        Err(_) => {
            println!("not ok: {text}: no end in sight");
            exit(1);
        }
    }
}

#[tokio::main]
async fn main() {
    let client = match connect().await {
        Ok(client) => client,
        Err(error) => {
            println!("not ok: connecting: {error}");
            exit(1);
        }
    };
    check("a key is written, read and deleted", key(client.clone())).await;
    check(
        "a transaction takes the branch that its comparison chooses",
        transaction(client.clone()),
    )
    .await;
    check("a watch reports a write and a delete in order", watch(client.clone())).await;
    check(
        "a lease lives while it is kept alive, and its key ends with it",
        lease(client.clone()),
    )
    .await;
    check(
        "a lock keeps a second holder out until it is released",
        lock(client.clone()),
    )
    .await;
    check(
        "keys outside the user's role are refused: permission denied",
        refusal(client.clone()),
    )
    .await;
    check(
        "after all members' certificates were renewed, the client connects again, and a watch misses nothing",
        work_after(client.clone(), "renew"),
    )
    .await;
    check(
        "after the leader was killed, the client works on, and a watch misses nothing",
        work_after(client.clone(), "kill-leader"),
    )
    .await;
}
