import Iceberg
import Testing

struct LocationTests {
    @Test(arguments: [
        "file:/w/t/a", "file:///w/t/a/", "/w//t/./a", "file://localhost/w/t/a", "FILE:/w/t/a//",
    ])
    func `a file has many spellings`(location: String) {
        #expect(Location.path(of: location, in: "file:///w") == "t/a")
    }

    @Test(arguments: ["s3", "s3a", "s3n", "S3"])
    func `the path of an object is taken literally`(scheme: String) {
        #expect(Location.path(of: scheme + "://b/w/x=a%2Fb+c:d/", in: "s3://b/w/") == "x=a%2Fb+c:d")
    }

    @Test(arguments: [
        "", "s3://b/w", "s3://b/wx/a", "s3://c/w/a", "gs://b/w/a", "/b/w/a", "s3://b/w/../a",
        "s3://b//w/a",
    ])
    func `other places do not lie in the folder`(location: String) {
        #expect(Location.path(of: location, in: "s3://b/w") == nil)
    }
}
