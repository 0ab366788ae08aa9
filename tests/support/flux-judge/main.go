// Command flux-judge says what Flux makes of a repository, by calling Flux's own libraries in the
// order of its controllers. It reads one JSON request per line, and writes one answer per line.
// It opens no connection: remote bases are off, remote files are refused, and the cluster is a
// list in the request.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/fluxcd/pkg/apis/meta"
	"github.com/fluxcd/pkg/artifact/storage"
	"github.com/fluxcd/pkg/envsubst"
	"github.com/fluxcd/pkg/kustomize"
	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/tar"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/kustomize/api/resmap"
)

type object = map[string]any

// request has a Text to substitute, or else a Repository to archive and perhaps to build.
type request struct {
	Text          *string  `json:"text"`
	Repository    string   `json:"repository"`
	Ignore        string   `json:"ignore"`
	Kustomization object   `json:"kustomization"`
	Cluster       []object `json:"cluster"`
}

type answer struct {
	Error string `json:"error"`
	// Files are those of the artifact.
	Files []string `json:"files"`
	// Resources are the result of the build, and Deployed the same after a strict substitution.
	Resources         []object `json:"resources"`
	Deployed          []object `json:"deployed"`
	SubstitutionError string   `json:"substitutionError"`
	// Names are the variables that a Text uses. Output is that Text with each of them empty.
	Names  []string `json:"names"`
	Output string   `json:"output"`
}

// offline refuses every download. Without remote bases, kustomize still loads a generator's or a
// patch's file from a URL, through the default transport.
type offline struct{}

func (offline) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("the judge refuses remote files")
}

func main() {
	http.DefaultTransport = offline{}
	requests, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var asked request
		if err := requests.Decode(&asked); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		var result answer
		if err := judge(asked, &result); err != nil {
			result.Error = err.Error()
		}
		if err := answers.Encode(result); err != nil {
			log.Fatal(err)
		}
	}
}

func judge(asked request, result *answer) (err error) {
	if asked.Text != nil {
		result.Output, err = envsubst.Eval(*asked.Text, func(name string) (string, bool) {
			result.Names = append(result.Names, name)
			return "", true
		})
		return err
	}
	scratch, err := os.MkdirTemp("", "flux-judge")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(scratch)
	root := filepath.Join(scratch, "artifact")
	if err := unpackArtifact(asked, scratch, root); err != nil {
		log.Fatal(err)
	}
	if result.Files, err = filesBelow(root); err != nil || asked.Kustomization == nil {
		return err
	}
	deployer := unstructured.Unstructured{Object: asked.Kustomization}
	built, err := build(deployer, root)
	if err != nil {
		return err
	}
	result.Resources = objects(built)
	if err := substitute(deployer, built, asked.Cluster); err != nil {
		result.SubstitutionError = err.Error()
		return nil
	}
	result.Deployed = objects(built)
	return nil
}

// unpackArtifact archives a repository as source-controller does, and extracts it into root.
func unpackArtifact(asked request, scratch, root string) error {
	domain := strings.Split(asked.Repository, string(filepath.Separator))
	patterns, err := sourceignore.LoadIgnorePatterns(asked.Repository, domain)
	if err != nil {
		return err
	}
	patterns = append(patterns, sourceignore.ReadPatterns(strings.NewReader(asked.Ignore), domain)...)
	store, artifact := storage.Storage{BasePath: scratch}, meta.Artifact{Path: "artifact.tar.gz"}
	filter := storage.SourceIgnoreFilter(patterns, domain)
	if err := store.Archive(&artifact, asked.Repository, filter); err != nil {
		return err
	}
	archive, err := os.Open(store.LocalPath(artifact))
	if err != nil {
		return err
	}
	defer archive.Close()
	return errors.Join(os.Mkdir(root, 0o700), tar.Untar(archive, root))
}

func filesBelow(root string) (files []string, err error) {
	err = fs.WalkDir(os.DirFS(root), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files = append(files, path)
		}
		return err
	})
	return files, err
}

// build does what kustomize-controller does with an artifact, up to the substitution.
func build(deployer unstructured.Unstructured, root string) (resmap.ResMap, error) {
	path, _, _ := unstructured.NestedString(deployer.Object, "spec", "path")
	folder := filepath.Join(root, filepath.Join("/", path))
	if _, err := os.Stat(folder); err != nil {
		return nil, err
	}
	if _, err := kustomize.NewGenerator(root, deployer).WriteFile(folder); err != nil {
		return nil, err
	}
	built, err := kustomize.SecureBuild(root, folder, false)
	if err != nil {
		return nil, err
	}
	for _, resource := range built.Resources() {
		if resource.GetName() == "" || resource.GetKind() == "" || resource.GetApiVersion() == "" {
			return nil, fmt.Errorf("%s lacks an apiVersion, a kind or a name", resource.CurId())
		}
	}
	return built, nil
}

func substitute(deployer unstructured.Unstructured, built resmap.ResMap, known cluster) error {
	postBuild, _, _ := unstructured.NestedMap(deployer.Object, "spec", "postBuild")
	if postBuild == nil {
		return nil
	}
	strict := kustomize.SubstituteWithStrict(true)
	always := kustomize.SubstituteWithAlways(postBuild["substituteStrategy"] == "Always")
	for _, resource := range built.Resources() {
		_, err := kustomize.SubstituteVariables(
			context.Background(), reader{known: known}, deployer, resource, strict, always)
		if err != nil {
			return err
		}
	}
	return nil
}

func objects(built resmap.ResMap) (all []object) {
	for _, resource := range built.Resources() {
		data, err := resource.Map()
		if err != nil {
			log.Fatal(err)
		}
		all = append(all, data)
	}
	return all
}

type cluster = []object

// reader answers the only call that a substitution makes to the API server.
type reader struct {
	client.Client
	known cluster
}

func (r reader) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	_, kind, _ := strings.Cut(fmt.Sprintf("%T", into), ".")
	for _, data := range r.known {
		resource := unstructured.Unstructured{Object: data}
		if resource.GetKind() == kind && client.ObjectKeyFromObject(&resource) == key {
			return runtime.DefaultUnstructuredConverter.FromUnstructured(data, into)
		}
	}
	return apierrors.NewNotFound(schema.GroupResource{Resource: kind}, key.Name)
}
