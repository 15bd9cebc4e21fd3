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
            producer that began it is fenced. A new producer can use the ID.

            With --partition and --start, an abort marker is written to that partition
            alone, for a transaction that hangs; `strom txn find-hanging` shows both.

            A prepared transaction waits for a job that counts on its records. Before it
            aborts one, the command warns, and on a terminal it asks.

            EXAMPLES
              strom txn abort billing-1
              strom txn abort --partition orders:3 --start 1042
            """)

    @Argument(help: "The transactional ID.")
    var id: String?

    @Option(
        help: ArgumentHelp(
            "The partition of a hanging transaction, as TOPIC:PARTITION.", valueName: "partition"))
    var partition: TopicSelection?

    @Option(help: ArgumentHelp("The first offset of the transaction.", valueName: "offset"))
    var start: Int64?

    @Flag(help: "Do not ask before aborting a prepared transaction.")
    var yes: Bool = false

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard (id == nil) != (partition == nil) else {
            throw ValidationError("Name a transactional ID, or use --partition with --start.")
        }
        guard (partition == nil) == (start == nil) else {
            throw ValidationError("--partition and --start must be used together.")
        }
        if let partition, partition.partitions?.count != 1 {
            throw ValidationError("--partition takes one partition, such as orders:3.")
        }
    }

    func run() throws {
        let client = try options.client()
        if let id { return try abort(id, client) }
        guard let partition, let index = partition.partitions?.first, let start else { return }
        let producer = try client.abortTransaction(
            at: start, of: PartitionName(partition.topic, index)
        ) { producer in
            let prepared: TransactionDescription?
            do {
                prepared = try client.preparedTransaction(of: producer)
            } catch {
                // A transaction may hang because its coordinator is gone.
                return Notice.print(
                    "the coordinators do not say whether the transaction is prepared")
            }
            guard let prepared else { return }
            try confirm(
                prepared, "its commit would succeed without the records of this partition", client)
        }
        try notify(
            "\(partition.topic):\(index): transaction of producer \(producer.id.rawValue) aborted",
            "\(start)")
    }

    private func abort(_ id: String, _ client: KafkaClient) throws {
        let state: TransactionState? = try client.abortTransaction(of: id) {
            try confirm($0, "an abort discards them for good", client)
        }
        switch state {
        case .ongoing: try notify("\(id): transaction aborted, producer fenced", id)
        case .prepareAbort: try notify("\(id): transaction is already being aborted", id)
        default:
            try notify("\(id): nothing to do, no transaction is open", nil)
        }
    }

    /// Warns of the `loss` if the transaction is prepared, and asks on a terminal.
    private func confirm(
        _ transaction: TransactionDescription, _ loss: String, _ client: KafkaClient
    ) throws {
        guard transaction.preparedTimeMs != nil else { return }
        Notice.print(
            "warning: the transaction of \(transaction.id) is prepared, not stuck: "
                + "its job counts on its records, and \(loss)")
        guard !yes, StandardStream.input.isTerminal else { return }
        Notice.print("type yes to abort it")
        try Confirmation.read()
        // The job may have committed while the question was open, and begun another transaction.
        guard try client.describeTransaction(transaction.id) == transaction else {
            throw Failure(
                "the transaction of \(transaction.id) has changed meanwhile, so nothing was aborted",
                advice: "`\(commandLine("txn describe", transaction.id))` shows its state.")
        }
    }

    private func notify(_ sentence: String, _ aborted: String?) throws {
        guard options.json else { return try Output.print([sentence]) }
        try Output.print(.object([("aborted", JSON(aborted))]))
    }
}
