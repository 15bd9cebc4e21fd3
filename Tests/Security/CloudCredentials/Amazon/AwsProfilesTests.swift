import Syscalls
import Testing

@testable import CloudCredentials

@Suite struct AwsProfilesTests {
    @Test func `profiles are read from both files`() throws {
        let home = "/tmp/strom-aws-\(RandomBytes.integer())"
        defer { try? FileSystem.removeTree(home) }
        try FileSystem.makeDirectories("\(home)/.aws")
        try FileSystem.replace(
            "\(home)/.aws/config",
            with: Array(
                """
                # comment = 1
                [default]
                region = eu-west-1
                aws_access_key_id = old
                [profile work]
                Region=us-west-2\r
                s3 =
                  region = nested

                """.utf8))
        try FileSystem.replace(
            "\(home)/.aws/credentials",
            with: Array(
                "[default]\naws_access_key_id=a\naws_secret_access_key = b=/c\n[ work ]\n".utf8))
        let profiles = AwsProfiles(["HOME": home]).read()
        #expect(profiles["default"]?["region"] == "eu-west-1")
        #expect(profiles["default"]?.credentials == Credentials(accessKey: "a", secretKey: "b=/c"))
        #expect(profiles["work"]?["region"] == "us-west-2")
        #expect(profiles["work"]?.credentials == nil)
        #expect(AwsProfiles([:]).read().isEmpty)
    }

    @Test func `keys may be indented, and names may stand in quotes`() throws {
        let path = "/tmp/strom-aws-\(RandomBytes.integer())"
        defer { try? FileSystem.remove(path) }
        let text = """
            [profile "my work"]
              s3 =
                region = nested
            ; region = comment
              output = json
            [default]
                region = eu-west-1
            """
        try FileSystem.replace(path, with: Array(text.utf8))
        let profiles = AwsProfiles(["AWS_CONFIG_FILE": path]).read()
        #expect(profiles["my work"]?.values == ["s3": "", "output": "json"])
        #expect(profiles["default"]?.values == ["region": "eu-west-1"])
    }
}
