import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaProtocol
import Syscalls

/// `strom txn abort`.
struct TxnAbort: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "abort",
        abstract: "Abort an open transaction.",
        discussion: """
            With a transactional ID, its coordinator aborts the open transaction, and the
            producer that began it is fenced. A new producer can use the ID. With
            --fence, the producer is fenced even if no transaction is open.

            With --prefix, it aborts the open transactions that a job of Flink or Spark has
            left. Their IDs are its sink.transactional-id-prefix and two numbers. The
            command fails if it may not see all such IDs, or if a coordinator is offline.

            With --all, it aborts every open transaction that it may see.

            With --partition and --start, an abort marker is written to that partition
            alone, for a transaction that hangs; `strom txn find-hanging` shows both.

            A prepared transaction waits for a job that counts on its records. The
            command warns of one, and a script needs --yes to abort it.

            EXAMPLES
              strom txn abort billing-1
              strom txn abort --prefix totals
              strom txn abort --partition orders:3 --start 1042
            """)

    @Argument(help: "The transactional ID.")
    var id: String?

    @Option(help: "The sink.transactional-id-prefix of a job that is gone.")
    var prefix: String?

    @Flag(help: "Abort all open transactions.")
    var all: Bool = false

    @Option(
        help: ArgumentHelp(
            "The partition of a hanging transaction, as TOPIC:PARTITION.", valueName: "partition"))
    var partition: TopicSelection?

    @Option(help: ArgumentHelp("The first offset of the transaction.", valueName: "offset"))
    var start: Int64?

    @Flag(help: "Fence the producer of the ID even if it has no open transaction.")
    var fence: Bool = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard [id != nil, prefix != nil, partition != nil, all].count(where: { $0 }) == 1 else {
            throw ValidationError(
                "Name a transactional ID, or use --partition with --start, --prefix or --all.")
        }
        guard (partition == nil) == (start == nil) else {
            throw ValidationError("--partition and --start must be used together.")
        }
        guard !fence || id != nil else {
            throw ValidationError("--fence needs a transactional ID.")
        }
        if let partition, partition.partitions?.count != 1 {
            throw ValidationError("--partition takes one partition, such as orders:3.")
        }
    }

    func run() throws {
        try options.announceCluster()
        let client = try options.client()
        if let partition, let index = partition.partitions?.first, let start {
            return try abort(at: start, of: PartitionName(partition.topic, index), client)
        }
        guard !dryRun.isOn else { return try preview(by: client) }
        if let id { return try abort(id, client) }
        if let prefix { return try abort(ofSink: prefix, client) }
        try abortAll(client)
    }

    private func abort(at start: Int64, of partition: PartitionName, _ client: KafkaClient) throws {
        var producer: ActiveProducer = try client.producer(withTransactionAt: start, of: partition)
        try consent.obtain(for: [.abortInPartition(producer)], by: client, dryRun)
        // It is looked up again, because it may have ended while the question was open.
        try dryRun.perform { producer = try client.abortTransaction(at: start, of: partition) }
        try notify(
            "\(partition): transaction of producer \(producer.id.rawValue) \(dryRun.words("aborted"))",
            "\(start)")
    }

    private func abort(_ id: String, _ client: KafkaClient) throws {
        let state: TransactionState? = try client.abortTransaction(of: id) {
            try confirm([$0], client)
        }
        if fence, state != .ongoing {
            try client.fence(transactionalID: id)
            return try notify("\(id): producer fenced", state == nil ? nil : id)
        }
        switch state {
        case .ongoing: try notify("\(id): transaction aborted, producer fenced", id)
        case .prepareAbort: try notify("\(id): transaction is already being aborted", id)
        default:
            try notify("\(id): nothing to do, no transaction is open", nil)
        }
    }

    private func preview(by client: KafkaClient) throws {
        let ids: [String] = try id.map { [$0] } ?? openIDs(ofSink: prefix, client)
        let open: [TransactionDescription] = try ids.map(client.describeTransaction).filter {
            $0.state == TransactionState.ongoing.name
        }
        try confirm(open, client)
        guard !options.json else {
            return try Output.print(
                .object([
                    ("aborted", id == nil ? JSON(names: open.map(\.id)) : JSON(open.first?.id))
                ]))
        }
        try Output.print(
            open.isEmpty
                ? [
                    fence
                        ? "the producer \(dryRun.words("fenced"))"
                        : "nothing to do, no transaction is open"
                ]
                : open.map { "\($0.id): transaction \(dryRun.words("aborted"))" })
    }

    /// Only IDs of the form PREFIX-N-N count, because `totals-eu` may be the prefix of another job than `totals`.
    private func openIDs(ofSink prefix: String?, _ client: KafkaClient) throws -> [String] {
        var filter: TransactionFilter = TransactionFilter()
        filter.states = [.ongoing]
        return try client.transactions(filter).map(\.id).sorted().filter { id in
            guard let prefix else { return true }
            let numbers = id.dropFirst(prefix.count + 1).split(
                separator: "-", omittingEmptySubsequences: false)
            return id.hasPrefix(prefix + "-") && numbers.map { UInt32($0) != nil } == [true, true]
        }
    }

    private func abortOpen(ofSink prefix: String?, _ client: KafkaClient) throws -> [String] {
        let ids: [String] = try openIDs(ofSink: prefix, client)
        try confirm(ids.map(client.describeTransaction), client)
        let aborted: [String] = try ids.filter { try client.abortTransaction(of: $0) != nil }
        if options.json {
            try Output.print(.object([("aborted", .array(aborted.map(JSON.string)))]))
        } else if !aborted.isEmpty {
            try Output.print(aborted.map { "\($0): transaction aborted, producer fenced" })
        }
        return aborted
    }

    private func abortAll(_ client: KafkaClient) throws {
        let aborted: [String] = try abortOpen(ofSink: nil, client)
        _ = try client.requireCoordinators(or: "transactions may stay open")
        guard aborted.isEmpty, !options.json else { return }
        try Output.print(["nothing to do, no transaction is open"])
    }

    private func abort(ofSink prefix: String, _ client: KafkaClient) throws {
        let aborted: [String] = try abortOpen(ofSink: prefix, client)
        let seesCoordinators: Bool = try client.requireCoordinators(
            or: "transactions of \(prefix) may stay open")
        let seesAcls: Bool = try client.requireDescribe(
            ofTransactions: "transactional IDs with the prefix \(prefix)", prefix: prefix + "-"
        ) { $0.dropFirst(prefix.count + 1).allSatisfy { $0.isNumber || $0 == "-" } }
        guard seesCoordinators, seesAcls else {
            throw Failure(
                "other transactions of \(prefix) may stay open",
                advice: "To rule that out, your user needs DESCRIBE on "
                    + (seesAcls ? "the topic __transaction_state." : "the cluster."))
        }
        guard aborted.isEmpty, !options.json else { return }
        try Output.print(["\(prefix): nothing to do, no transaction with this prefix is open"])
    }

    private func confirm(_ transactions: [TransactionDescription], _ client: KafkaClient) throws {
        try consent.obtain(for: transactions.map { .abort($0) }, by: client, dryRun)
        guard consent.asksTerminal, !dryRun.isOn else { return }
        // While the question was open, a job may have prepared its transaction, or committed it and begun another.
        for shown in transactions {
            let present: TransactionDescription = try client.describeTransaction(shown.id)
            let isAnother: Bool =
                present.state == TransactionState.ongoing.name
                && present.startTimeMs != shown.startTimeMs
            let isPrepared: Bool = present.preparedTimeMs ?? shown.preparedTimeMs != nil
            guard isAnother || isPrepared && present != shown else { continue }
            throw Failure(
                "the transaction of \(shown.id) has changed meanwhile, so nothing was aborted",
                advice: "`\(commandLine("txn describe", shown.id))` shows its state.")
        }
    }

    private func notify(_ sentence: String, _ aborted: String?) throws {
        guard options.json else { return try Output.print([sentence]) }
        try Output.print(.object([("aborted", JSON(aborted))]))
    }
}
