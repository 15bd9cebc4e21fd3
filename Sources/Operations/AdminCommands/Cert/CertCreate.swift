internal import ArgumentParser
import Commands
import Configuration
import Syscalls
import TLS

/// `strom cert create`.
struct CertCreate: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create",
        abstract: "Create a certificate for a broker or a client.",
        discussion: """
            The first call creates a certificate authority too: DIRECTORY/ca.pem, which
            brokers and clients trust, and DIRECTORY/ca.key, which signs certificates. Keep
            ca.key in a safe place. Whoever has it can create certificates that are trusted.

            A certificate and its private key are in one file, which broker.pem and
            NAME.pem are. Without hosts, the certificate of a broker is valid for the name
            of this machine and for localhost. A file that exists is replaced only with
            --force.

            EXAMPLES
              strom cert create
              strom cert create broker1.example.com 10.0.0.5
              strom cert create broker2.example.com --name broker2
              strom cert create --client alice
            """)

    @Argument(
        help: ArgumentHelp(
            "Names and IP addresses that clients use for the broker.", valueName: "host"))
    var hosts: [String] = []

    @Option(
        help: ArgumentHelp("Create a certificate for the client with this name.", valueName: "name")
    )
    var client: String?

    @Option(
        help: ArgumentHelp("Where the files are.", valueName: "directory"),
        completion: .directory)
    var dir = "certs"

    @Option(
        help: ArgumentHelp("How long the certificate is valid.", valueName: "days"))
    var days = 365

    @Option(
        help: ArgumentHelp(
            "Write NAME.pem. (default: broker, or the client's name)", valueName: "name"))
    var name: String?

    @Flag(help: "Replace the file and its private key, such as to renew a certificate.")
    var force = false

    @OptionGroup var dryRun: DryRun

    private var stem: String { name ?? client ?? "broker" }
    private var path: String { "\(dir)/\(stem).pem" }

    /// How long the authority is valid.
    private static let authorityDays = 3650

    func validate() throws {
        guard 1...36_500 ~= days else {
            throw ValidationError("--days must be from 1 to 36500.")
        }
        guard client == nil || hosts.isEmpty else {
            throw ValidationError("A client's certificate has no hosts.")
        }
        guard stem != "ca" else {
            throw ValidationError("ca.pem is the authority's file. Choose another --name.")
        }
        for name in hosts + [client ?? "-", stem]
        where name.isEmpty || name.contains(where: \.isForbidden) {
            throw ValidationError("\"\(name)\" is not a name.")
        }
    }

    func run() throws {
        guard force || !FileSystem.exists(path) else {
            throw Failure(
                "\(path) exists already",
                advice:
                    "--name NAME writes another file. --force replaces this one and its private key."
            )
        }
        guard !dryRun.isOn else {
            return try Output.print([
                "\(path): \(dryRun.words(FileSystem.exists(path) ? "replaced" : "created"))"
            ])
        }
        do throws(TLSError) {
            try create()
        } catch {
            throw Failure(error.sentence, advice: error.advice)
        }
    }

    private func create() throws(TLSError) {
        try attempt(dir) { try FileSystem.makeDirectories(dir) }
        let authority = try authority()
        var request = IssuedCertificate.Request("CN=\(client ?? names[0])")
        request.hosts = client == nil ? names : []
        request.days = days
        let own = try IssuedCertificate(request, signedBy: authority)
        try write(own.key + own.certificate, to: path)
        explain(FileSystem.absolutePath(path), FileSystem.absolutePath("\(dir)/ca.pem"))
    }

    /// The hosts of a broker's certificate.
    private var names: [String] {
        guard hosts.isEmpty else { return hosts }
        let local = ["localhost", "127.0.0.1", "::1"]
        return Process.hostName == "localhost" ? local : [Process.hostName] + local
    }

    /// The authority in the directory, or a new one.
    private func authority() throws(TLSError) -> IssuedCertificate {
        let certificate = "\(dir)/ca.pem"
        let key = "\(dir)/ca.key"
        if FileSystem.exists(certificate) || FileSystem.exists(key) {
            return IssuedCertificate(certificate: try read(certificate), key: try read(key))
        }
        var request = IssuedCertificate.Request("CN=Strom certificate authority")
        request.isAuthority = true
        request.days = Self.authorityDays
        let authority = try IssuedCertificate(request)
        try write(authority.key, to: key)
        try attempt(certificate) {
            try FileSystem.replace(certificate, with: Array(authority.certificate.utf8))
        }
        return authority
    }

    private func read(_ path: String) throws(TLSError) -> String {
        var bytes: [UInt8] = []
        try attempt(path) { bytes = try InputLimit.credentials.contents(of: path) }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func write(_ text: String, to path: String) throws(TLSError) {
        try attempt(path) {
            try FileSystem.writeSecret(path, Array(text.utf8))
        }
    }

    private func attempt(_ path: String, _ body: () throws -> Void) throws(TLSError) {
        do {
            try body()
        } catch {
            throw TLSError(nil, "cannot use \(path): \(error)")
        }
    }

    /// Prints the settings that use the files.
    private func explain(_ own: String, _ authority: String) {
        let lines =
            client == nil
            ? [
                "# for the broker:", "listeners=SSL://:9093", "ssl.keystore.location=\(own)",
                "ssl.truststore.location=\(authority)", "# for clients (--command-config):",
                "security.protocol=SSL", "ssl.truststore.location=\(authority)",
            ]
            : [
                "# for the client (--command-config):", "security.protocol=SSL",
                "ssl.keystore.type=PEM", "ssl.keystore.location=\(own)",
                "ssl.truststore.type=PEM", "ssl.truststore.location=\(authority)",
            ]
        try? Output.print(lines)
    }
}

extension Character {
    /// Whether it has a meaning of its own in names of certificates or of files.
    fileprivate var isForbidden: Bool {
        isWhitespace || isNewline || self == "," || self == "/" || self == "="
    }
}
