/**
 * Kvorum: a leaderless, durable, distributed key-value store on Vert.x.
 *
 * <h2>Where to change what</h2>
 *
 * <ul>
 *   <li>Setting: {@code config/ConfigFields} and its section's record; {@code config/Unit} parses sizes and durations,
 *       and {@code config/DeploymentConfig} a verticle's configuration.
 *   <li>Key operation: {@code request/Operation}, {@code request/RequestFields}, {@code request/WriteRequest.of},
 *       {@code http/ApiRouter}; batches and the event bus follow automatically.
 *   <li>Request option: {@code request/RequestFields}, {@code client/protocol/KvRequest}.
 *   <li>Route or response: {@code http/ApiRouter}, {@code http/cluster/ClusterJson}, {@code request/AnswerJson}, and
 *       {@code openapi-template.json} for {@code http/OpenApi}.
 *   <li>Admission and batches: {@code gateway/Admission}, {@code gateway/BatchExecution}, {@code http/batch/BatchAnswer}.
 *   <li>Client retries, routing and batching: {@code client/transport/RetryingCall}, {@code client/failover/Endpoints},
 *       {@code client/failover/MemberDiscovery}, {@code client/transport/EndpointChoice},
 *       {@code client/transport/Outbox}; their comments explain the heuristics.
 *   <li>Watch delivery: {@code gateway/WatchGateway}, {@code gateway/WaitingRead}, {@code gateway/BusFollowers},
 *       {@code http/watch/WatchRoutes}, {@code client/watch/WatchFailover}.
 *   <li>Access control: {@code gateway/auth/Authenticator}, {@code gateway/Gateway}, {@code http/guard/Guard}; a
 *       route's {@code Need} and its row in {@code access-matrix.txt}.
 *   <li>Java client method: {@code Calls}, {@code Kvorum}, {@code AsyncKvorum} and their implementations.
 *   <li>Console page: its resource folder and {@code main.js}; test with {@code .ci/console}.
 *   <li>Command: {@code cli/Main}.
 *   <li>Reusing and resuming backups: {@code cli/backup/ScheduledBackup}, {@code cli/backup/NamedBackup},
 *       {@code cli/bulk/BackupRun}, {@code request/KnownVersions}.
 *   <li>Import or backup format: {@code cli/format/Formats}, {@code cli/format/JsonHead},
 *       {@code cli/backupfile/BackupForm}.
 *   <li>Resuming, routing and pacing of a restore: {@code cli/bulk/RestoreRun}, {@code cli/command/BatchSender},
 *       {@code cli/bulk/WriteWindow}, {@code gateway/CompactionWait}.
 *   <li>Error code: {@code failure/FailureCode}.
 *   <li>Metric: {@code node/meters/StorageMeters} and its neighbours, {@code http/PathMeters},
 *       {@code http/server/ServerLoad}.
 *   <li>Record or log format: {@code version/Attribute}, {@code version/RecordFields}, {@code storage/wal/WalFormat};
 *       incompatible changes need a new {@code version/Level}.
 *   <li>Key placement: {@code ring/Placement}, {@code ring/Ring}, {@code replication/Layout}.
 *   <li>Conditional writes: {@code replication/paxos/PaxosWrites} and {@code replication/Forwarder} decide where one
 *       runs, {@code replication/paxos/BatchRounds} batches it, and {@code replication/paxos/Proposer} runs its rounds.
 *   <li>Voter changes: {@code replication/paxos/voters/StatusTally}, {@code replication/paxos/voters/StallReason},
 *       {@code replication/paxos/voters/LostVoters}.
 *   <li>Joining and moves: {@code node/state/StartingFiles}, {@code cluster/TopologyContent},
 *       {@code replication/transfer/TransferRun}.
 *   <li>When records are removed: {@code replication/Retention}, {@code replication/purge/Purges},
 *       {@code replication/purge/TombstoneGuard}.
 *   <li>Peer retries: {@code peer/Peers}, {@code node/settings/NodeOptions.peerRetries}.
 *   <li>Internal message: {@code bus/StorageMessages} with {@code node/storage/StorageService};
 *       {@code bus/CoordinatorMessages} with {@code node/coordinator/RequestService} or
 *       {@code node/coordinator/CoordinatorService}.
 *   <li>Call between nodes: {@code protocol/PeerCalls}.
 * </ul>
 */
package io.kvorum;
