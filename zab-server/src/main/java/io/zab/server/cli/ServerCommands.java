package io.zab.server.cli;

import io.zab.server.program.CommandSet;
import io.zab.server.program.Terminal;
import java.util.List;

/** The server's commands. */
public final class ServerCommands implements CommandSet {
    @Override
    public List<Section> sections() {
        return List.of(
                new Section(
                        "Run a cluster",
                        List.of("node", "start", "keygen", "status", "members", "transfer", "finish-upgrade")),
                new Section(
                        "Back up and recover",
                        List.of(
                                "backup",
                                "check-backup",
                                "verify",
                                "record",
                                "salvage",
                                "restore",
                                "snapshot",
                                "compare",
                                "repair")),
                new Section("Use a service's records", List.of("map")),
                new Section("Use the key-value store", List.of("put", "get", "delete")),
                new Section("Use the recipes", List.of("lock", "holds", "queue", "config", "work", "job")),
                new Section("Inspect and clean up", List.of("instances", "usage", "purge")),
                new Section("Limit the memory", List.of("budget", "quota")),
                new Section("Replace ZooKeeper", List.of("zookeeper")),
                new Section("Set up a shell", List.of("completion")));
    }

    @Override
    public Object create(String name, Terminal terminal) {
        return switch (name) {
            case "node" -> new NodeCommand(terminal);
            case "start" -> new StartCommand(terminal);
            case "keygen" -> new KeygenCommand(terminal);
            case "put" -> new PutCommand(terminal);
            case "get" -> new GetCommand(terminal);
            case "delete" -> new DeleteCommand(terminal);
            case "status" -> new StatusCommand(terminal);
            case "members" -> new MembersCommand(terminal);
            case "transfer" -> new TransferCommand(terminal);
            case "finish-upgrade" -> new FinishUpgradeCommand(terminal);
            case "map" -> MapCommand.create(terminal);
            case "lock" -> new LockCommand(terminal);
            case "instances" -> new InstancesCommand(terminal);
            case "usage" -> new UsageCommand(terminal);
            case "purge" -> new PurgeCommand.OfKind(terminal);
            case "budget" -> new BudgetCommand(terminal);
            case "quota" -> new QuotaCommand(terminal);
            case "holds" -> HoldsCommand.create(terminal);
            case "job" -> JobCommand.create(terminal);
            case "queue" -> QueueCommand.create(terminal);
            case "config" -> ConfigCommand.create(terminal);
            case "work" -> WorkCommand.create(terminal);
            case "snapshot" -> new SnapshotCommand(terminal);
            case "compare" -> new CompareCommand(terminal);
            case "repair" -> new RepairCommand(terminal);
            case "verify" -> new VerifyCommand(terminal);
            case "backup" -> new BackupCommand(terminal);
            case "check-backup" -> new CheckBackupCommand(terminal);
            case "record" -> new RecordCommand(terminal);
            case "salvage" -> new SalvageCommand(terminal);
            case "restore" -> new RestoreCommand(terminal);
            case "zookeeper" -> ZookeeperCommand.create(terminal);
            case "completion" -> new CompletionCommand(terminal);
            default -> throw new IllegalArgumentException("There is no command " + name);
        };
    }
}
