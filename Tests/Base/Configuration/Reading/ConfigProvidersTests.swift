import Foundation
import Testing

@testable import Configuration

@Suite final class ConfigProvidersTests {
    private let folder = NSTemporaryDirectory() + "/providers-\(UUID())"
    private var settings = [
        "config.providers": "file, dir,env,vault",
        "config.providers.file.class": "org.apache.kafka.common.config.provider.FileConfigProvider",
        "config.providers.dir.class":
            "org.apache.kafka.common.config.provider.DirectoryConfigProvider",
        "config.providers.env.class":
            "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
        "config.providers.vault.class": "org.example.Vault",
    ]

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try "user=ann\r\npassword = a:b\r\n".write(
            toFile: folder + "/all", atomically: false, encoding: .utf8)
        try "tea\r\n".write(toFile: folder + "/word", atomically: false, encoding: .utf8)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    private func resolved(_ value: String) throws -> String {
        try ConfigProviders(settings, environment: ["A": "1", "B": "${env:A}"])
            .resolved(value.replacing("FOLDER", with: folder), of: "x")
    }

    @Test(arguments: [
        ("<${file:FOLDER/all:password}>", "<a:b>"), ("${dir:FOLDER:word}${env:A}", "tea1"),
        ("${env:B}", "${env:A}"),
        ("${other:A}${env}${${env:A}${env:A", "${other:A}${env}${1${env:A"),
    ])
    func `references to declared providers are replaced once`(value: String, wanted: String) throws
    {
        #expect(try resolved(value) == wanted)
    }

    @Test(arguments: [
        "${file:FOLDER/all:other}", "${file:FOLDER/none:user}", "${file:user}", "${env:C}",
        "${env:path:A}", "${dir:FOLDER:./word}", "${vault:path:key}",
    ])
    func `a reference that cannot be replaced is an error`(value: String) {
        #expect(throws: SettingError.self) { try resolved(value) }
    }

    @Test(arguments: [
        ("strom.admin.users", "a:${ENV:A}", true), ("strom.admin.users", "a:${env:A", true),
        ("listener.name.ssl.ssl.key.password", "${A}", true), ("log.dirs", "${DATA:-/a}", true),
        ("ssl.key.password", "a${:b}$c{d}${", false), ("log.dirs", "${A}", false),
        ("ssl.key.password", "${env:B}", false),
    ])
    func `a misspelt reference is no value of a setting`(
        name: String, value: String, isRefused: Bool
    ) {
        let providers = ConfigProviders(settings, environment: ["A": "1", "B": "${ENV:A}"])
        #expect(((try? providers.resolved(value, of: name)) == nil) == isRefused)
    }

    @Test func `a JAAS file cannot have a reference`() {
        var given = GivenSettings(flags: [.init("--override", "listeners", "SASL_PLAINTEXT://:1")])
        let module = "org.apache.kafka.common.security.plain.PlainLoginModule"
        let error = #expect(throws: SettingError.self) {
            try given.adopt(
                jaasFile: "KafkaServer { \(module) required user_a=\"${env:A}\"; };", named: "f")
        }
        #expect(error?.message.contains("reference") == true)
    }

    @Test func `a provider reads only what its parameters allow`() throws {
        settings["config.providers.env.param.allowlist.pattern"] = "A.*"
        settings["config.providers.file.param.allowed.paths"] = "/etc/none, \(folder)/"
        settings["config.providers.dir.param.allowed.paths"] = String(folder.dropLast())
        #expect(try resolved("${env:A}${file:FOLDER/all:user}") == "1ann")
        for value in ["${env:B}", "${dir:FOLDER:word}"] {
            #expect(throws: SettingError.self) { try resolved(value) }
        }
    }

    @Test func `no link leads out of the allowed paths`() throws {
        let files = FileManager.default
        try files.createDirectory(atPath: folder + "/inner", withIntermediateDirectories: false)
        try files.createSymbolicLink(atPath: folder + "/inner/out", withDestinationPath: "../all")
        try files.createSymbolicLink(atPath: folder + "/same", withDestinationPath: ".")
        settings["config.providers.file.param.allowed.paths"] = folder + "/inner"
        for path in ["inner/out", "inner/../all"] {
            #expect(throws: SettingError.self) { try resolved("${file:FOLDER/\(path):user}") }
        }
        settings["config.providers.file.param.allowed.paths"] = folder + "/same"
        #expect(try resolved("${file:FOLDER/inner/out:user}") == "ann")
    }

    @Test func `a parameter that no provider reads gets a warning`() {
        settings["config.providers.file.param.allowed.path"] = "/etc"
        settings["config.providers.env.param.allowlist.pattern"] = "A"
        let text = settings.map { "\($0)=\($1)\n" }.joined()
        let given = GivenSettings(flags: [], environment: [], file: ("file", text))
        #expect(given.warnings.count == 1)
        #expect(
            given.warnings.first?.hasSuffix("config.providers.file.param.allowed.paths?") == true)
    }

    @Test func `a broker's settings are resolved from all sources, except those that are replaced`()
    {
        let text =
            settings.map { "\($0)=\($1)\n" }.joined()
            + "node.id=${env:NONE}\nlog.dirs=${env:DATA}\n"
        let given = GivenSettings(
            flags: [.init("--node-id", "node.id", "7")],
            environment: [
                ("DATA", "/data"), ("KAFKA_LISTENER_NAME_SSL_SSL_KEY_PASSWORD", "${env:DATA}"),
            ],
            file: ("file", text))
        #expect(given.unresolvedReferences == [])
        #expect(given.values["log.dirs"] == "/data")
        #expect(given.values["listener.name.ssl.ssl.key.password"] == "/data")
        #expect(given.warnings + given.notes == [])
    }
}
